//! Templates in specs: environment, mounts and hostname can contain the names of the task, service
//! and node.
//!
//! Upstream: `template/expand.go`, `template/context.go`. Managers validate templates with
//! placeholder names, and nodes expand them.
//!
//! Not supported: blocks, which [`Template`] rejects by name.

use std::borrow::Cow;
use std::sync::Arc;

use serde_json::{Value, json};

use crate::base::classified::Classified;
use crate::base::go_template::Template;
use crate::base::ids::NodeId;
use crate::state::context::Context;
use crate::state::model::{ContainerSpec, Labels, Mount, Task, TaskSpec};
use crate::state::naming::container_name;

/// The spec of a task with its templates expanded. In the network `host`, it has the node's
/// hostname by default.
pub(crate) fn expand_templates(
    context: &Context,
    node: NodeId,
    task: &Task,
) -> Result<Arc<TaskSpec>, String> {
    let is_on_host = task.networks.iter().any(|it| it.network.name() == "host");
    if !has_templates(&task.spec.container) && !is_on_host {
        return Ok(Arc::clone(&task.spec));
    }

    let mut container = expand(&task.spec.container, &template_values(context, node, task))
        .map_err(|it| it.error)?;
    if is_on_host && container.hostname.is_empty() {
        container
            .hostname
            .clone_from(&context.machine(node).hostname);
    }
    Ok(Arc::new(TaskSpec {
        container,
        ..TaskSpec::clone(&task.spec)
    }))
}

/// The spec that a task's container was created from.
pub(crate) fn spec_on_node(context: &Context, task: &Task) -> Arc<TaskSpec> {
    task.node_id
        .and_then(|node| expand_templates(context, node, task).ok())
        .unwrap_or_else(|| Arc::clone(&task.spec))
}

/// Expands the templates of a container spec with placeholder names, to validate them.
pub(crate) fn validate_templates(
    container: &ContainerSpec,
) -> Result<Cow<'_, ContainerSpec>, Classified> {
    if !has_templates(container) {
        return Ok(Cow::Borrowed(container));
    }

    let names = json!({
        "Service": {"ID": "serviceid", "Name": "servicename", "Labels": {}},
        "Node": {
            "ID": "nodeid",
            "Hostname": "nodeHostname",
            "Platform": {"Architecture": "architecture", "OS": "os"},
        },
        "Task": {"ID": "", "Name": "taskname", "Slot": "1"},
    });
    expand(container, &names).map(Cow::Owned)
}

fn has_templates(container: &ContainerSpec) -> bool {
    let mounts = container.mounts.iter().flat_map(|mount| {
        let options = &mount.options;
        let labels = options.volume_labels.values();
        let texts = labels.chain(options.volume_driver_opts.values());
        texts.chain([&mount.source, &mount.target])
    });
    let mut texts = mounts.chain(&container.env).chain([&container.hostname]);
    texts.any(|text| text.contains("{{"))
}

/// Returns the values that templates can refer to, for a task on a node.
pub(super) fn template_values(context: &Context, node: NodeId, task: &Task) -> Value {
    let Context { store, ids, .. } = context;
    let service = task.service_id.and_then(|id| store.service(id));
    let service_name = service.map_or("", |service| service.name());
    let service_name_and_id = (service_name, task.service_id);
    let description = store
        .node(node)
        .and_then(|node| node.description.as_deref());
    let platform = description.and_then(|description| description.platform.as_ref());
    // Nodes of an imported cluster can share a hostname, and then have other names in the store.
    let hostname = ids
        .real_hostname(node)
        .or(description.map(|it| it.hostname.as_str()));

    json!({
        "Service": {
            "ID": task.service_id.map(|id| ids.text(id)).unwrap_or_default(),
            "Name": service_name,
            "Labels": service.map(|service| &service.spec.annotations.labels),
        },
        "Node": {
            "ID": ids.text(node),
            "Hostname": hostname,
            "Platform": {
                "Architecture": platform.map(|platform| &platform.architecture),
                "OS": platform.map(|platform| &platform.os),
            },
        },
        "Task": {
            "ID": ids.text(task.id),
            "Name": container_name(ids, node, task.id, service_name_and_id, task.slot),
            "Slot": match task.slot {
                // A global task has no slot, and goes by the ID of its node.
                0 => ids.text(node),
                slot => slot.to_string(),
            },
        },
    })
}

fn expand(container: &ContainerSpec, names: &Value) -> Result<ContainerSpec, Classified> {
    let mut container = container.clone();
    for entry in &mut container.env {
        if let Some((name, value)) = entry.split_once('=') {
            let value = fill(value, names).map_err(|why| {
                why.after(format!("expanding env failed: expanding env {entry:?}"))
            })?;
            *entry = format!("{name}={value}");
        }
    }

    for mount in &mut container.mounts {
        expand_mount(mount, names).map_err(|why| why.after("expanding mounts failed"))?;
    }

    container.hostname =
        fill(&container.hostname, names).map_err(|why| why.after("expanding hostname failed"))?;
    Ok(container)
}

fn expand_mount(mount: &mut Mount, names: &Value) -> Result<(), Classified> {
    mount.source = fill(&mount.source, names)
        .map_err(|why| why.after(format!("expanding mount source {:?}", mount.source)))?;
    mount.target = fill(&mount.target, names)
        .map_err(|why| why.after(format!("expanding mount target {:?}", mount.target)))?;

    expand_values(&mut mount.options.volume_labels, names)
        .map_err(|why| why.after("expanding volume labels"))?;
    expand_values(&mut mount.options.volume_driver_opts, names)
        .map_err(|why| why.after("expanding volume driver config"))
}

fn expand_values(labels: &mut Labels, names: &Value) -> Result<(), Classified> {
    for (key, value) in labels {
        *value = fill(value, names)
            .map_err(|why| why.after(format!("expanding map entry {key:?}={value:?}")))?;
    }
    Ok(())
}

fn fill(text: &str, names: &Value) -> Result<String, Classified> {
    if !text.contains("{{") {
        return Ok(text.to_owned());
    }
    Template::parse_in_spec(text)?.expand_templates(names)
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use expect_test::expect;

    use super::*;

    #[test]
    fn specs_are_tried_out_before_they_are_taken() {
        let mut text = String::new();
        for hostname in [
            "plain",
            "{{.Node.Hostname}}-{{.Task.Slot}}",
            "{{.Service.Name}}.{{.Node.Platform.OS}}",
            r#"{{join "-" .Service.Name .Task.Name}}"#,
            r#"{{index .Service.Labels "zone"}}x"#,
            "{{slice .Node.Hostname 0 4}}",
            r#"{{"{{.Name}}"}}"#,
            "{{.Service.Labels.zone}}",
            "{{.Node.hostname}}",
            "{{.Container.Config.Hostname}}",
            "{{slice .Node.ID 0 12}}",
            "{{test}}",
            "{{upper .Node.ID}}",
            "{{if .Node.ID}}a{{end}}",
            "{{.Node.ID",
        ] {
            let container = ContainerSpec {
                hostname: hostname.to_owned(),
                ..ContainerSpec::default()
            };
            let tried = validate_templates(&container);
            let tried = tried.map(|container| container.hostname.clone());
            let _ = writeln!(
                text,
                "{hostname}\n  {}",
                tried.unwrap_or_else(|why| why.error)
            );
        }
        expect![[r#"
            plain
              plain
            {{.Node.Hostname}}-{{.Task.Slot}}
              nodeHostname-1
            {{.Service.Name}}.{{.Node.Platform.OS}}
              servicename.os
            {{join "-" .Service.Name .Task.Name}}
              servicename-taskname
            {{index .Service.Labels "zone"}}x
              x
            {{slice .Node.Hostname 0 4}}
              node
            {{"{{.Name}}"}}
              {{.Name}}
            {{.Service.Labels.zone}}
              expanding hostname failed: template: expansion:1:10: executing "expansion" at <.Service.Labels.zone>: map has no entry for key "zone"
            {{.Node.hostname}}
              expanding hostname failed: template: expansion:1:7: executing "expansion" at <.Node.hostname>: can't evaluate field hostname in type struct { ID string; Hostname string; Platform template.Platform }
            {{.Container.Config.Hostname}}
              expanding hostname failed: template: expansion:1:12: executing "expansion" at <.Container.Config.Hostname>: can't evaluate field Container in type *template.Context
            {{slice .Node.ID 0 12}}
              expanding hostname failed: template: expansion:1:2: executing "expansion" at <slice .Node.ID 0 12>: error calling slice: index out of range: 12
            {{test}}
              expanding hostname failed: template: expansion:1: function "test" not defined
            {{upper .Node.ID}}
              expanding hostname failed: template: expansion:1: function "upper" not defined
            {{if .Node.ID}}a{{end}}
              expanding hostname failed: template: expansion:1: {{if}} is not understood here
            {{.Node.ID
              expanding hostname failed: template: expansion:1: unclosed action
        "#]].assert_eq(&text);
    }
}
