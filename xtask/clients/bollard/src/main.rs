//! The usual work of bollard, against the manager in `DOCKER_HOST`. Its types are generated from
//! the specification, so each call also checks the types of the response.

use std::time::Duration;

use bollard::exec::StartExecResults;
use bollard::models::{ExecConfig, TaskState, VolumeCreateRequest};
use bollard::query_parameters::{
    CreateImageOptionsBuilder, RemoveVolumeOptions, UpdateNodeOptionsBuilder,
    UpdateServiceOptionsBuilder,
};
use bollard::{API_DEFAULT_VERSION, Docker};
use futures_util::TryStreamExt as _;
use serde_json::{from_value, json};

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

fn main() -> Result {
    let host = std::env::var("DOCKER_HOST")?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        let docker = Docker::connect_with_http(&host, 60, API_DEFAULT_VERSION)?;
        let docker = docker.negotiate_version().await?;
        nodes(&docker).await?;
        services(&docker).await?;
        containers(&docker).await
    })
}

async fn nodes(docker: &Docker) -> Result {
    assert_eq!(
        docker.info().await?.swarm.and_then(|swarm| swarm.nodes),
        Some(3)
    );
    assert!(docker.inspect_swarm().await?.join_tokens.is_some());

    let node = docker.inspect_node("swarm-worker1").await?;
    let version = node
        .version
        .and_then(|version| version.index)
        .ok_or("no version")?;
    let options = UpdateNodeOptionsBuilder::new()
        .version(version.try_into()?)
        .build();

    let mut spec = node.spec.ok_or("no spec")?;
    spec.labels = from_value(json!({"disk": "ssd"}))?;
    docker
        .update_node("swarm-worker1", spec.clone(), options)
        .await?;
    assert_eq!(docker.inspect_node("swarm-worker1").await?.spec, Some(spec));
    Ok(())
}

/// Creates the secret and the config `key`, and the network `back`. Returns the secret's ID.
async fn create_swarm_objects(docker: &Docker) -> Result<String> {
    let data = json!({"Name": "key", "Data": "aGk="});
    let secret = docker.create_secret(from_value(data.clone())?).await?;
    docker.create_config(from_value(data)?).await?;
    let config = docker.inspect_config("key").await?.spec;
    assert_eq!(config.and_then(|spec| spec.data).as_deref(), Some("aGk="));
    docker
        .create_network(from_value(json!({"Name": "back", "Driver": "overlay"}))?)
        .await?;
    Ok(secret.id)
}

/// Creates, scales and removes a service that has a secret and a network.
async fn services(docker: &Docker) -> Result {
    let secret_id = create_swarm_objects(docker).await?;
    let secret = json!({
        "SecretID": secret_id,
        "SecretName": "key",
        "File": {"Name": "key", "UID": "0", "GID": "0"},
    });
    let spec = |replicas: u32| {
        from_value(json!({
            "Name": "web",
            "Mode": {"Replicated": {"Replicas": replicas}},
            "TaskTemplate": {
                "ContainerSpec": {"Image": "nginx", "Secrets": [secret]},
                "Networks": [{"Target": "back"}],
            },
        }))
    };

    docker.create_service(spec(3)?, None).await?;
    await_running(docker, 3).await?;
    // An engine lists only its own containers, and each of the three nodes has one.
    assert_eq!(docker.list_containers(None).await?.len(), 1);
    assert_eq!(
        docker.inspect_network("back", None).await?.scope.as_deref(),
        Some("swarm")
    );

    let service = docker.inspect_service("web", None).await?;
    let version = service
        .version
        .and_then(|version| version.index)
        .ok_or("no version")?;
    let options = UpdateServiceOptionsBuilder::new()
        .version(version.try_into()?)
        .build();
    docker
        .update_service("web", spec(5)?, options, None)
        .await?;
    await_running(docker, 5).await?;

    // A secret cannot be removed while a service uses it.
    assert!(docker.delete_secret("key").await.is_err());
    docker.delete_service("web").await?;
    Ok(docker.delete_secret("key").await?)
}

async fn await_running(docker: &Docker, count: usize) -> Result {
    loop {
        let tasks = docker.list_tasks(None).await?.into_iter();
        let states: Vec<_> = tasks.filter_map(|task| task.status?.state).collect();
        if states == vec![TaskState::RUNNING; count] {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Pulls an image, runs a container with a volume, executes a command in it, and cleans up.
async fn containers(docker: &Docker) -> Result {
    let image = CreateImageOptionsBuilder::new()
        .from_image("redis:7")
        .build();
    docker
        .create_image(Some(image), None, None)
        .try_collect::<Vec<_>>()
        .await?;
    let volume: VolumeCreateRequest = from_value(json!({"Name": "data"}))?;
    assert_eq!(docker.create_volume(volume).await?.driver, "local");

    let body =
        json!({"Image": "redis:7", "Hostname": "cache", "HostConfig": {"Binds": ["data:/data"]}});
    let id = docker.create_container(None, from_value(body)?).await?.id;
    docker.start_container(&id, None).await?;
    let state = docker.inspect_container(&id, None).await?.state;
    assert_eq!(state.and_then(|state| state.running), Some(true));

    let exec: ExecConfig = from_value(json!({"Cmd": ["hostname"], "AttachStdout": true}))?;
    let exec = docker.create_exec(&id, exec).await?.id;
    let StartExecResults::Attached { output, .. } = docker.start_exec(&exec, None).await? else {
        return Err("not attached".into());
    };
    let output: String = output
        .map_ok(|frame| frame.to_string())
        .try_collect()
        .await?;
    assert_eq!(output, "cache\n");
    assert_eq!(docker.inspect_exec(&exec).await?.exit_code, Some(0));

    docker.stop_container(&id, None).await?;
    docker.remove_container(&id, None).await?;
    Ok(docker
        .remove_volume("data", None::<RemoveVolumeOptions>)
        .await?)
}
