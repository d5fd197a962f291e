//! Objects in the form of the Docker API.

use std::sync::Arc;

use super::{description, output};
use crate::base::go_template::Template;
use crate::base::ids::{IdTexts, NetworkId, NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::docker::cli::print::{InspectFormat, inspect};
use crate::docker::cli::service::ServiceCommand;
use crate::docker::cli::{DockerCommand, parse_line};
use crate::state::api;
use crate::state::model::SpecForm;
use crate::state::model::{
    Cidr, Endpoint, Meta, Node, NodeRole, NodeSpec, NodeState, NodeStatus, Service, ServiceSpec,
    Version, VirtualIp,
};

fn spec(line: &str) -> ServiceSpec {
    match parse_line(line) {
        Ok(DockerCommand::Service(ServiceCommand::Create(create))) => create.spec,
        other => panic!("{line}: {other:?}"),
    }
}

/// The service in the recorded output, except for its times.
fn web() -> Service {
    let spec = spec(
        "docker service create --name web --replicas 2 -p 8080:80 --update-delay 1s \
         --label tier=front --env A=1 --constraint node.role==worker nginx:latest",
    );
    let endpoint = spec.endpoint.clone().expect("an endpoint");
    Service {
        id: ServiceId(0),
        meta: Meta {
            version: Version { index: 35 },
            created_at: SimTime(1),
            updated_at: SimTime(2),
        },
        spec: Arc::new(spec),
        spec_version: Version::default(),
        form: SpecForm::default(),
        previous_form: SpecForm::default(),
        previous_spec: None,
        previous_spec_version: None,
        endpoint: Some(Arc::new(Endpoint {
            ports: endpoint.ports.clone(),
            spec: endpoint,
            virtual_ips: vec![VirtualIp {
                network: NetworkId(0),
                address: Some(Cidr::new([10, 0, 0, 5].into(), 24)),
            }],
        })),
        update_status: None,
        job_status: None,
    }
}

#[test]
fn services_are_inspected() {
    let object = api::Service::of(&web(), &IdTexts::new(1), true);
    let without_own = |text: &str| -> Vec<String> {
        let is_own = |line: &str| line.contains("edAt\"") || line.contains("ID\": ");
        let lines = text.lines().filter(|line| !is_own(line));
        lines.map(str::to_owned).collect()
    };
    let ours = inspect(std::slice::from_ref(&object), &InspectFormat::Json).expect("JSON");
    assert_eq!(without_own(&ours), without_own(&output("service-inspect")));
    let template = Template::parse_format(
        "{{.Spec.Name}} {{json .Spec.Labels}} {{index .Spec.Labels \"tier\"}}",
    );
    let format = InspectFormat::Template(template.expect("a template"));
    assert_eq!(
        inspect(&[object], &format),
        Ok("web {\"tier\":\"front\"} front\n".to_owned())
    );
    assert_eq!(
        inspect::<api::Service>(&[], &InspectFormat::Json),
        Ok("[]\n".to_owned())
    );
}

#[test]
fn nodes_are_inspected() {
    let node = Node {
        id: NodeId(0),
        meta: Meta {
            version: Version { index: 14 },
            ..Meta::default()
        },
        spec: NodeSpec::default(),
        description: Some(Arc::new(description("worker1"))),
        status: NodeStatus {
            state: NodeState::Ready,
            addr: "10.99.0.16".to_owned(),
            ..NodeStatus::default()
        },
        role: NodeRole::Worker,
        attachments: Vec::new(),
        certificate: crate::state::model::Certificate::default(),
        listen_port: None,
    };
    let real: serde_json::Value = serde_json::from_str(&output("node-inspect")).expect("JSON");
    let of_real = |key: &str| {
        let text = real[0]["Description"]["TLSInfo"][key].as_str();
        text.expect("a text").to_owned()
    };
    // The contents of certificates are tested where they are created.
    let tls = api::TlsInfo {
        trust_root: of_real("TrustRoot"),
        issuer_subject: of_real("CertIssuerSubject"),
        issuer_public_key: of_real("CertIssuerPublicKey"),
    };
    let ours = inspect(
        &[api::Node::of(
            &node,
            "q173f750y21hz4mk0t7qfafe8".to_owned(),
            None,
            Some(tls),
        )],
        &InspectFormat::Json,
    );
    let mut real = real;
    let mut ours: serde_json::Value = serde_json::from_str(&ours.expect("a text")).expect("JSON");
    for node in [&mut real[0], &mut ours[0]] {
        node["CreatedAt"].take();
        node["UpdatedAt"].take();
    }
    assert_eq!(ours, real);
}

/// Compares specs with the request bodies that the real client sent to create services.
#[test]
fn specs_are_those_that_the_real_client_sends() {
    for case in output("service-create-bodies").lines() {
        let (line, body) = case.split_once('\t').expect("a line and a body");
        let ours = api::ServiceSpec::of(&spec(line), &IdTexts::new(1), false);
        let ours = serde_json::to_value(ours).expect("JSON");
        let mut real: serde_json::Value = serde_json::from_str(body).expect("JSON");
        // The engine adds these fields; here, the spec has them from the start.
        real["TaskTemplate"]["Runtime"] = "container".into();
        real["TaskTemplate"]["ContainerSpec"]["Isolation"] = "default".into();
        if real["Mode"] == serde_json::json!({"Replicated": {}}) {
            real["Mode"]["Replicated"]["Replicas"] = 1.into();
        }
        assert_eq!(ours, real, "{line}");
    }
}
