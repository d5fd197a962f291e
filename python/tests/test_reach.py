"""Each strategy breaks the properties that a third of the plain seeds break.

A run shows some facts, such as "web.1 moves in step 2". Each breaks the property that it never
happens.
"""

from collections import Counter
from collections.abc import Callable
from functools import partial

import pytest
from hypothesis import HealthCheck, Phase, find, given, settings
from hypothesis import strategies as st
from hypothesis.stateful import run_state_machine_as_test

from docker_swarmlab import Lab, Machines, Property, Service, Session, ViolationError
from docker_swarmlab.strategies import LabMachine, Story, choices, stories, stories_on

DEFAULT_RUN = settings(
    deadline=None,
    derandomize=True,
    database=None,
    phases=[Phase.generate],
    report_multiple_bugs=False,
    suppress_health_check=[HealthCheck.too_slow],
)
SEED_COUNT = 24


def nodes_of_tasks(swarm: Session) -> dict[str, str | None]:
    return {task.name: task.node for task in swarm.tasks("web")}


def facts(swarm: Session, operations: list[str]) -> set[str]:
    seen = set()
    for step, operation in enumerate(operations, 1):
        before = nodes_of_tasks(swarm)
        swarm.apply(operation)
        for task, node in nodes_of_tasks(swarm).items():
            seen.add(f"{task} {'stays' if before.get(task) == node else 'moves'} in step {step}")
            seen.add(f"{task} is on {node} after step {step}")
    return seen


def run_given(labs: st.SearchStrategy[Lab], test: Callable[[Session], None]) -> None:
    @DEFAULT_RUN
    @given(labs)
    def run(lab: Lab) -> None:
        test(lab.play())

    run()


def run_machine(own_lab: Lab, test: Callable[[Session], None]) -> None:
    class Machine(LabMachine):
        lab = own_lab

        def prepare(self) -> None:
            test(self.swarm.fork())

    run_state_machine_as_test(Machine, settings=settings(DEFAULT_RUN, stateful_step_count=1))


@pytest.mark.parametrize("strategy", ["choices", "stories_on", "stories", "machine"])
@pytest.mark.parametrize(
    ("workers", "replicas", "operations"),
    [
        (1, 1, ["update web", "update web"]),
        (3, 2, ["outage worker1", "rollback web", "update web"]),
    ],
)
def test_a_strategy_shows_what_a_third_of_the_seeds_show(
    strategy: str, workers: int, replicas: int, operations: list[str]
) -> None:
    cluster: Machines = {"managers": 1, "workers": workers}

    def lab_of(machines: Machines, seed: int | None = None) -> Lab:
        return Lab.cluster(**machines, seed=seed, ties="seeded" if seed else None).service(
            Service("web", replicas=replicas)
        )

    counts: Counter[str] = Counter()
    for seed in range(1, SEED_COUNT + 1):
        counts.update(facts(lab_of(cluster, seed).play(), operations))
    missed = {fact for fact, count in counts.items() if count * 3 >= SEED_COUNT}
    assert missed

    def some_fact_is_missed(swarm: Session) -> None:
        missed.difference_update(facts(swarm, operations))
        assert missed, "all facts were shown"

    lab = lab_of(cluster)
    labs = {
        "choices": choices(lab).map(lambda drawn: lab.choose(*drawn)),
        "stories_on": stories_on(lab).map(lambda story: story.lab),
        "stories": stories(st.just(cluster), lab_of).map(lambda story: story.lab),
    }
    run = partial(run_given, labs[strategy]) if strategy in labs else partial(run_machine, lab)
    with pytest.raises(AssertionError, match="all facts were shown"):
        run(some_fact_is_missed)


def test_a_move_in_an_update_shrinks_to_one_tie() -> None:
    lab = Lab.cluster(1, 1).service(Service("db")).only("update").always(Property.stays("db"))

    def fails(story: Story) -> bool:
        try:
            lab.choose(*story.choices).play(story.operations)
        except ViolationError:
            return True
        return False

    shrinking = settings(DEFAULT_RUN, phases=[Phase.generate, Phase.shrink])
    story = find(stories_on(lab, 1), fails, settings=shrinking)

    assert story.operations == ["update db"]
    assert story.choices in [
        [f"{{choice: node-order, of: db, nth: {nth}, order: [worker1]}}"] for nth in (1, 2)
    ]
