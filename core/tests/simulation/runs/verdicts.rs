//! Nothing reports success for a scenario that did not do what it says.

use swarmlab_core::internal::batch::{Batch as _, BatchInput};
use swarmlab_core::internal::lab::{Lab, Outcome, ParsedScenario, Search, Verdict};
use swarmlab_core::internal::maintenance::{MaintenanceOptions, Order, OrderBy, Rehearsal};
use swarmlab_core::internal::plan::PlanOptions;
use swarmlab_core::internal::simulation::{Budget, RunOptions, Simulation, bring_files};
use swarmlab_core::internal::sizing::{self, Lose, ResizableCluster};
use swarmlab_core::internal::sweep::{Sweep, SweepBatch};
use swarmlab_core::internal::{plan, time::SECOND};
use swarmlab_core::scenario::Action;

/// The names of the functions that report success.
fn successes(scenario: &ParsedScenario) -> Vec<&'static str> {
    let options = RunOptions::default();
    let mut cluster = scenario.clone();
    cluster
        .files
        .insert("other.yml".into(), "services: {it: {image: nginx}}".into());
    let mut run = Simulation::start(&cluster, &options).expect("a scenario");
    run.run_to_end();
    let deployment = plan::Deployment {
        stack: "other".into(),
        files: vec!["other.yml".into()],
        prune: false,
        assumed: Vec::new(),
    };
    let maintenance = MaintenanceOptions {
        reboot_ns: SECOND,
        order: Order::Best,
    };
    let search = Search {
        fault_count_max: 0,
        run_count_max: 2,
        only_expected: true,
        ..Search::default()
    };
    let sweep = SweepBatch::prepare(
        BatchInput {
            text: scenario.to_yaml(),
            ..BatchInput::default()
        },
        Sweep::new(Vec::new(), Some(1)).expect("a sweep"),
        Budget::RUN,
    );
    let lab = Lab::new(scenario.clone());
    let verdicts = [
        (
            "run",
            Outcome::of_run(scenario, &options).is_ok_and(|it| it.succeeds(false)),
        ),
        ("lab", lab.run().is_ok()),
        ("check", lab.check(&search).is_ok_and(|it| it.hold())),
        (
            "sweep",
            sweep
                .play(&mut <_>::default(), 0, None)
                .is_ok_and(|it| it.mistakes.is_empty()),
        ),
        (
            "plan",
            deployment
                .plan(&run, &cluster, &PlanOptions::default())
                .succeeds(),
        ),
        (
            "maintain",
            Rehearsal::prepare(scenario, &options, &maintenance)
                .is_ok_and(|it| it.play(OrderBy::Given, &[]).succeeds()),
        ),
        (
            "size",
            sizing::size(
                &ResizableCluster::of(scenario.clone(), &RunOptions::default()),
                &[],
                &Lose::Nothing,
            )
            .is_ok_and(|it| it.succeeds()),
        ),
    ];
    verdicts
        .into_iter()
        .filter(|(_, passes)| *passes)
        .map(|(name, _)| name)
        .collect()
}

/// Each bundled scenario gets one kind of mistake in one step; `SWARMLAB_ALL_STEPS=1` tries all of them.
#[test]
fn an_invalid_step_fails_every_verdict() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios");
    let mut paths: Vec<_> = std::fs::read_dir(folder)
        .expect("scenarios")
        .map(|it| it.expect("a file").path())
        .collect();
    paths.retain(|path| path.extension().is_some_and(|it| it == "yaml"));
    paths.sort();
    let mut count = 0;
    for (number, path) in paths.iter().enumerate() {
        let (mut scenario, _) =
            ParsedScenario::parse(&std::fs::read_to_string(path).expect("a text"))
                .expect("a scenario");
        bring_files(&mut scenario, |name| {
            std::fs::read_to_string(format!("{folder}/{name}")).ok()
        });
        // The mistake itself has to be found, not its effect.
        scenario.expectations.clear();
        scenario.traffic.clear();
        let mut variants = Vec::new();
        for (index, step) in scenario
            .steps
            .iter()
            .enumerate()
            .filter(|(_, it)| !it.fails)
        {
            let Action::Run { on, line } = &step.action else {
                continue;
            };
            for (right, wrong) in [
                ("docker ", "dokcer "),
                ("docker ", "docker x"),
                ("docker ", "docker --nope "),
                ("deploy ", "deploy -c missing.yml "),
            ] {
                for tail in ["", "\necho done"]
                    .into_iter()
                    .filter(|_| line.contains(right))
                {
                    variants.push((
                        index,
                        Action::Run {
                            on: on.clone(),
                            line: line.replacen(right, wrong, 1) + tail,
                        },
                    ));
                }
            }
        }
        let chosen = (number * 7)
            .checked_rem(variants.len())
            .filter(|_| option_env!("SWARMLAB_ALL_STEPS").is_none());
        for (_, (index, action)) in variants
            .into_iter()
            .enumerate()
            .filter(|(at, _)| chosen.is_none_or(|it| it == *at))
        {
            let mut broken = scenario.clone();
            broken.steps[index].action = action;
            assert_eq!(
                successes(&broken),
                [""; 0],
                "{}: {:?}",
                path.display(),
                broken.steps[index]
            );
            count += 1;
        }
    }
    assert!(count >= 20, "{count}");
}

#[test]
fn a_valid_scenario_passes_every_verdict() {
    let text = "{cluster: {managers: 1, workers: 2}, steps: [{run: docker service create -d --name web nginx}]}";
    assert_eq!(
        successes(&ParsedScenario::parse(text).expect("a scenario").0).len(),
        7
    );
}

fn verdict(rest: &str) -> Verdict {
    let (scenario, _) =
        ParsedScenario::parse(&format!("cluster: {{managers: 1}}\n{rest}")).expect("a scenario");
    Outcome::of_run(&scenario, &RunOptions::default())
        .expect("a run")
        .verdict_for(true)
}

#[test]
fn a_mistake_counts_wherever_it_is_in_a_step() {
    for (line, passes) in [
        ("docker network craete a || true", false),
        ("echo $(docker service ls --al)", false),
        ("docker node ls | jq . | cat", false),
        ("cat missing; echo", false),
        ("docker service rm web; echo", false),
        ("dokcer ps; docker events", false),
        ("docker run alpine apk add curl; echo", false),
        ("docker service rm web || true", true),
        ("docker service rm web; echo $?", true),
        ("cat missing || echo", true),
        ("docker run alpine false; echo", true),
    ] {
        assert_eq!(
            verdict(&format!("steps: [{{run: '{line}'}}]")).passes,
            passes,
            "{line}"
        );
    }
}

#[test]
fn nothing_is_lacking_from_a_command_that_cannot_run() {
    for (line, passes) in [
        ("docker node ls | jq .", false),
        ("docker servce ls | cat", false),
        ("docker service ps wbe", false),
        ("echo (", false),
        ("sleep 1h; echo bad", false),
        ("sleep 1; echo bad", false),
        ("docker run alpine echo bad", false),
        ("docker node ls | grep bad", true),
    ] {
        assert_eq!(
            verdict(&format!(
                "expect: [{{at: end, output_of: '{line}', lacks: bad}}]"
            ))
            .passes,
            passes,
            "{line}"
        );
    }
}

#[test]
fn assumptions_and_limits_are_named_and_do_not_fail() {
    let steps = "until: 1m\nsteps:\n- run: docker service create -d --name app --health-cmd check app:1 python app.py\n- {at: 2m, run: docker ps}\n";
    let guessed = verdict(steps);
    let assumed: Vec<_> = guessed
        .assumed
        .iter()
        .map(|it| format!("{}: {}", it.kind, it.subjects.concat()))
        .collect();
    assert_eq!(
        assumed,
        ["server: app (python)", "health-check: app (check)"]
    );
    assert_eq!((guessed.passes, guessed.cut_short.len()), (true, 1));
    assert_eq!(
        verdict(&format!(
            "{steps}images: {{'app:1': {{port: 80, health: {{passes_after: 1s}}}}}}"
        ))
        .assumed,
        []
    );
}
