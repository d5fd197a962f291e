//! The events that an operator causes on purpose: `reboot`, `drain` and `activate`.

use swarmlab_core::lab::{Error, Fault, Lab};

fn scenario(managers: usize, steps: &str, expectations: &str) -> String {
    format!(
        "cluster:
  managers: {managers}
  workers: [{{name: w1, labels: {{zone: a}}}}, {{name: w2, labels: {{zone: a}}}}]
steps:
- run: docker service create -d --name web --mode global nginx
{steps}
expect: [{expectations}]"
    )
}

#[test]
fn a_step_drains_and_activates_nodes() -> Result<(), Error> {
    let lab = Lab::new(scenario(
        1,
        "- {at: 10s, drain: zone=a}\n- {at: 30s, activate: w2}",
        "{at: 25s, service: web, running: 1}, {at: end, service: web, running: 2},
  {at: end, node: w1, availability: drain}",
    ));
    lab.run()?;

    let saved = lab.to_yaml()?;
    assert!(saved.contains("drain: zone=a") && saved.contains("activate: w2"));
    Ok(())
}

#[test]
fn a_drain_goes_to_a_manager_that_reaches_the_leader() -> Result<(), Error> {
    for failure in ["crash", "freeze", "partition"] {
        let steps = format!("- {{at: 10s, {failure}: manager1}}\n- {{at: 1m, drain: w1}}");
        let drained = "{at: 70s, node: w1, availability: drain}";
        Lab::new(scenario(3, &steps, drained)).run()?;
    }
    Ok(())
}

#[test]
fn a_node_that_reboots_is_back_at_once() -> Result<(), Error> {
    for step in ["reboot: w1", "run: reboot w1", "on: w1, run: reboot"] {
        let expectations = "{at: 11s, service: web, serving: 2}, {always: {from: 5s}, node: w1, \
                            state: ready}, {at: 30s, service: web, serving: 3}";
        Lab::new(scenario(1, &format!("- {{at: 10s, {step}}}"), expectations)).run()?;
    }
    Ok(())
}

#[test]
fn a_session_takes_the_events_as_faults() -> Result<(), Error> {
    let mut swarm = Lab::new(scenario(1, "", "")).play(&[])?;
    for (fault, serving) in [
        (Fault::drain("w1"), 2),
        (Fault::reboot("w2"), 2),
        (Fault::activate("w1"), 3),
    ] {
        swarm.inject(fault)?;
        swarm.settle()?;
        assert_eq!(swarm.serving("web")?, serving);
    }

    swarm.inject(Fault::crash("manager1"))?;
    assert!(swarm.inject(Fault::reboot("manager1")).is_err());
    assert!(swarm.inject(Fault::drain("w1")).is_err());
    Ok(())
}
