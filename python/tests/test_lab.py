"""Single runs and sessions."""

import json
import pickle
import re
import sys
import threading
from collections.abc import Callable, Iterable
from datetime import timedelta
from xml.etree import ElementTree

import pytest
from conftest import Program

import docker_swarmlab as swarmlab
from docker_swarmlab import Lab, Search, Session, check, sweep
from docker_swarmlab._document import Document


def test_a_run_equals_that_of_the_program(program: Program) -> None:
    lab = Lab.load(
        "scenario.yaml", set={"REPLICAS": 4}, seed=7, ties="seeded", until=timedelta(seconds=20)
    )
    printed = program(
        "run scenario.yaml --set REPLICAS=4 --seed 7 --ties seeded --until 20s --format json"
    )
    report = lab.run()
    assert report.outcome.fingerprint == json.loads(printed)["fingerprint"]
    assert report.end.running("shop_web") == 4
    assert report.outcome.services.to_polars()["lowest.running"].to_list() == [None]
    assert "counts.sent" in report.outcome.traffic.to_pandas().columns
    assert "&lt;svg" in report._repr_html_()
    assert "<Shop>" not in report.render("html")


def test_reports_hide_the_values_of_variables() -> None:
    line = "docker service create -d --name db -e WORD=zqmarker app"
    lab = Lab(f"cluster: {{managers: 1}}\nsteps: [run: {line}, run: {line}]")
    for result in [lab.run(check=False), swarmlab.check(lab)]:
        assert "zqmarker" not in repr(result) + result._repr_html_() + result.render("markdown")
        assert "zqmarker" in result.render(show_values=True)


QUESTIONS: list[Callable[[Lab], Document]] = [
    lambda lab: lab.run(check=False),
    lambda lab: check(lab, Search(runs=6)),
    lambda lab: swarmlab.search(lab, swarmlab.SequenceSearch(depth=1, runs=6, remedies=False)),
    lambda lab: swarmlab.experiment(lab, {"workers": [2]}, seeds=0, full=True),
    swarmlab.maintain,
    swarmlab.size,
]


@pytest.mark.parametrize("ask", QUESTIONS)
def test_a_report_hides_quoted_values_and_none_of_its_own_words(
    ask: Callable[[Lab], Document],
) -> None:
    text = """
cluster: {managers: 1, workers: 1}
environment: {WORD: zqmarker}
steps:
- run: docker service create -d --name db --mount type=bind,src=/$WORD,dst=/d --env-file e redis
- run: docker service create -d --name job --restart-max-attempts 1 alpine $WORD
- {at: 20s, run: docker service update -d --force db}
"""

    def answer(values: Iterable[str]) -> Document:
        unused = "\n".join(f"V{index}={value}" for index, value in enumerate(values))
        return ask(Lab(text + f"files: {json.dumps({'e': unused})}"))

    plain = answer([])
    # Only `size` quotes nothing of this scenario.
    assert ("zqmarker" in plain.render("html", show_values=True)) == (ask is not swarmlab.size)
    assert "zqmarker" not in plain.render("html") + plain.render()
    own = {"because", "requirements", "Assumed", "failure", "differs", "drained", "needs", "known"}
    assert any(word in plain.render() for word in own)
    fingerprint = re.compile("[0-9a-f]{16}")
    assert fingerprint.sub("", answer(own).render()) == fingerprint.sub("", plain.render())


def test_explain_and_check_say_why_a_service_was_down() -> None:
    start = "cluster: {managers: 1}\nsteps:\n- run: docker service create --name web nginx\n"
    end = Lab(start + "- {at: 20s, kill: web.1}").run().end
    assert "because web.1 was killed at 20s" in end.explain("web.1")
    assert "because manager1 lost power" in check(Lab(start), Search(kinds=["power"])).render()


def test_a_failed_run_raises() -> None:
    lab = Lab.load("scenario.yaml", set={"REPLICAS": 1})
    with pytest.raises(swarmlab.RunError, match="line 7") as caught:
        lab.run()
    report = lab.run(check=False)
    assert not report
    assert pickle.loads(pickle.dumps(caught.value)).outcome == report.outcome


def test_forks_of_a_stack_are_independent() -> None:
    swarm = Lab.stack("shop.yml").start()
    swarm.converge()
    assert swarm.running("shop_web") == 3
    fork = swarm.fork()
    fork.inject("crash", "worker1")
    crashed_at = fork.now
    fork.advance("1m")
    assert fork.now - crashed_at == timedelta(minutes=1)
    assert "worker1" in swarm.tasks("shop_web").to_dict()["node"]
    assert {task.node for task in fork.tasks("shop_web")} == {"manager1", "worker2"}
    assert "worker1" in fork.explain("shop_web.1")
    assert "it was created" in fork.explain_service("shop_web")
    assert fork.explain_node("worker1").startswith("worker1 has")
    assert len(fork.timeline()) > len(swarm.timeline())
    assert ElementTree.fromstring(fork.picture()).tag.endswith("svg")
    assert Lab(fork.scenario()).run().end.tasks("shop_web") == fork.tasks("shop_web")


def test_a_service_that_cannot_run_does_not_converge() -> None:
    swarm = Lab.cluster().start()
    swarm.docker("docker service create -d --name big --reserve-memory 1TiB nginx")
    with pytest.raises(swarmlab.NotConvergedError, match="insufficient resources"):
        swarm.converge()


@pytest.mark.parametrize(
    ("call", "error", "text"),
    [
        (lambda s: s.docker("docker node ls", on="worker1"), swarmlab.CommandError, "manager"),
        (lambda s: s.inject("crsh", "worker1"), swarmlab.NotFoundError, "did you mean crash"),
        (lambda s: s.inject("crash", "worker1", "worker2"), swarmlab.FaultError, "one name"),
        (lambda s: s.inject("recover", "worker1"), swarmlab.FaultError, "worker1"),
        (lambda s: s.tasks("web"), swarmlab.NotFoundError, "no service web"),
        (lambda s: s.advance(5), ValueError, "such as 90s"),
        (lambda s: s.advance(timedelta(seconds=-1)), ValueError, "such as 90s"),
    ],
)
def test_errors_of_sessions(
    call: Callable[[Session], object], error: type[Exception], text: str
) -> None:
    with pytest.raises(error, match=text):
        call(Lab.cluster().start())


@pytest.mark.parametrize(
    ("call", "error", "text"),
    [
        (lambda _: Lab("clustr: {}"), swarmlab.ScenarioError, "scenario:1:1"),
        (lambda _: Lab("scenario.yaml"), TypeError, "Lab.load"),
        (lambda _: Lab.stack("none.yml"), FileNotFoundError, "none.yml"),
        (lambda lab: sweep(lab, {"cluster.wrkers": [1]}), swarmlab.ScenarioError, "workers"),
        (lambda lab: sweep(lab, {"REPLICAS": [2, "x"]}), swarmlab.RunError, "in 1 of 2 runs"),
        (lambda lab: sweep(lab, {"REPLICAS": []}), ValueError, "a value for each"),
        (lambda lab: sweep(lab, seeds=0), ValueError, "at least 1"),
        (lambda lab: sweep(lab, resume="shop.yml"), swarmlab.RecordError, "shop.yml:1"),
        (lambda lab: check(lab, Search(kinds=["fire"])), ValueError, "there are power"),
        (lambda lab: check(lab, Search(runs=0)), ValueError, "at least 1"),
    ],
)
def test_wrong_input(
    lab: Lab, call: Callable[[Lab], object], error: type[Exception], text: str
) -> None:
    with pytest.raises(error, match=text):
        call(lab)


def test_other_threads_run_during_a_simulation(lab: Lab) -> None:
    seen = threading.Event()
    answers = []

    def simulate() -> None:
        answers.append(any(lab.run() and seen.is_set() for _ in range(1000)))

    # With this interval a thread loses the GIL only if it releases it.
    interval = sys.getswitchinterval()
    sys.setswitchinterval(1000)
    try:
        thread = threading.Thread(target=simulate)
        thread.start()
        seen.set()
        thread.join()
    finally:
        sys.setswitchinterval(interval)
    assert answers == [True]


def test_a_scenario_reads_only_its_project(tmp_path_factory: pytest.TempPathFactory) -> None:
    top = tmp_path_factory.mktemp("top")
    (top / "project").mkdir()
    (top / "note").write_text("MARKER")
    (top / "project/setup.sh").write_text("cat ../note")
    path = top / "project/s.yaml"
    path.write_text("cluster: {managers: 1}\nsteps: [{run: cat ../note}]\n")
    with pytest.raises(swarmlab.ScenarioError, match="allow_read"):
        Lab.load(path)
    assert pickle.loads(pickle.dumps(Lab.load(path, allow_read=[top]))).run()
    session = Lab.cluster(directory=top / "project").start()
    with pytest.raises(swarmlab.ScenarioError, match="allow_read"):
        session.docker("sh setup.sh")
    assert session.docker("cat ../note").stdout == "MARKER"


def test_the_budget_can_be_raised() -> None:
    line = "x=x; for i in $(seq 19); do x=$x$x; done; echo $x >a; cat a a a a a a a a >b"
    text = f"cluster: {{managers: 1}}\nsteps:\n- run: {line}; while sleep 1; do cp b c; done\n"
    for factor, steps in [(1, 50_000_000), (2, 100_000_000)]:
        lab = pickle.loads(pickle.dumps(Lab(text, budget=factor)))
        report = lab.run(check=False)
        assert f"budget of work, {steps} steps" in str(report.data()["verdict"]["cut_short"])
    with pytest.raises(ValueError, match="budget must be"):
        Lab(text, budget=0)


def test_an_outage_has_its_cause_and_lasts_until_the_task_listens() -> None:
    lab = Lab(
        """
        cluster: {managers: 1}
        images: {shop: {warm_up: 4s}}
        steps:
        - run: docker service create -d --name web shop
        - {at: 10s, kill: web.1}
        """
    )
    swarm = lab.start()
    swarm.advance("17s")
    assert (swarm.serving("web"), swarm.available("web")) == (1, 0)
    swarm.advance("5s")
    assert swarm.nodes()[0].available == ["web"]
    verdict = swarm.verdict()
    (chain,) = verdict.causes
    assert chain.message.text == "web was down for 9.6s because web.1 was killed at 10s"
    assert sum(part.lasting_ns for part in chain.parts) == verdict.uptime[0].down_ns


def test_a_stack_can_come_from_the_given_files() -> None:
    lab = Lab.stack("given.yml", files={"given.yml": "services: {web: {image: nginx}}"})
    swarm = lab.start()
    swarm.converge()
    assert swarm.running("given_web") == 1


def test_a_pickled_lab_keeps_the_memory_of_images() -> None:
    line = "docker service create -d --name web --limit-memory 256M app"
    text = f"cluster: {{managers: 1}}\nimages: {{app: {{memory: 300MiB}}}}\nsteps: [run: {line}]"
    session = pickle.loads(pickle.dumps(Lab(text))).start()
    session.advance("5s")
    assert "needs more memory than its limit of 256MiB" in session.explain_service("web")


def test_a_session_can_stop_the_registry() -> None:
    session = Lab("cluster: {managers: 1}").start()
    session.inject("stop_registry")
    session.docker("docker service create -d --name web app")
    session.advance("10s")
    assert session.running("web") == 0

    session.inject("start_registry", "all")
    session.advance("15s")
    assert session.running("web") == 1


def test_the_version_of_docker_is_chosen() -> None:
    versions = "docker node ls --format '{{.EngineVersion}}'"
    assert Lab.cluster(1, 0).start().docker(versions).stdout.strip() == "28.2.2"
    assert Lab.cluster(1, 0, engine=29).start().docker(versions).stdout.strip() == "29.7.2"
    with pytest.raises(swarmlab.ScenarioError, match="not a version of Docker"):
        Lab.cluster(1, 0, engine="latest")
