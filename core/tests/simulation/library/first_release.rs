//! Names that only the first release had. The listing of the API guards all later ones.

#![expect(deprecated, reason = "the aliases are what is tested")]

use swarmlab_core::simulation::Options;
#[expect(unused_imports, reason = "they only have to exist")]
use swarmlab_core::{
    agent::RemovedContainers,
    api::LogDriver,
    docker::help::{help, usage_line},
    docker::print::TlsInfo,
    docker::words::{Word, WordsError},
    explore::promise::{Cost, Promise},
    explore::sheet::{PromiseView, Sheet},
    kernel::Streams,
    mesh::{echo, find, knock, resolve},
    scheduler::explain::{
        remedy::{Change, cpus},
        text::describe,
    },
    scheduler::filters::{
        ConstraintFilter, HostPortFilter, MaxReplicasFilter, PlatformFilter, PluginFilter,
        ReadyFilter, ResourceFilter, VolumesFilter,
    },
};
use swarmlab_core::{docker, kernel, terminal};

#[test]
fn aliases_lead_to_the_items_of_today() {
    let (_, run) = crate::simulation("cluster: {managers: 1}", Options::default());
    let kernel: &kernel::Kernel = &run.swarm().kernel;
    assert!(kernel.store.node(terminal::NOBODY).is_none());

    let line = format!("docker service rm {}", docker::words::quoted("a b"));
    assert_eq!(docker::words::split(&line).unwrap()[3], "a b");
    assert!(matches!(
        docker::parse_line(&line),
        Ok(docker::Command::Service(_))
    ));

    let text = |joint| match joint {
        terminal::Joint::Then => ";",
        terminal::Joint::IfWell => "&&",
        terminal::Joint::IfNot => "||",
    };
    assert_eq!(text(swarmlab_core::shell::syntax::ListOperator::Or), "||");
}
