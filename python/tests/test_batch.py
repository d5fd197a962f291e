"""Sweeps and checks give the same in Python and in the program."""

import io
import json
from pathlib import Path

import pandas
import polars
import pytest
from conftest import Program

from docker_swarmlab import Lab, RecordError, Search, check, sweep

SWEEP = "sweep scenario.yaml --vary REPLICAS=1..3 --seeds 4"


def test_frames_have_the_columns_of_csv(lab: Lab, program: Program) -> None:
    result = sweep(lab, {"REPLICAS": range(1, 4)}, seeds=4)
    frame = result.to_pandas()
    printed = pandas.read_csv(io.StringIO(program(f"{SWEEP} --format csv")))
    pandas.testing.assert_frame_equal(frame, printed.astype(frame.dtypes))
    assert result.to_polars().to_dict(as_series=False) == result.to_dict()
    assert result.outcome(-1).fingerprint == frame["fingerprint"][11]
    assert str(result) in program(SWEEP)


def test_values_keep_their_types() -> None:
    lab = Lab.load("scenario.yaml", seed=2**64 - 1, files={"notes": "$A $B"})
    frame = sweep(lab, {"TAG": ["1.10"], "REPLICAS": "2", "A": [1, 0.5], "B": [True]}).to_polars()
    assert frame.row(1)[:5] == ("1.10", 2, 0.5, True, 2**64 - 1)
    assert frame.schema["shop_web.update_s"] == polars.Float64


def test_python_and_the_program_resume_each_other(lab: Lab, program: Program) -> None:
    def interrupt(_done: int, _total: int) -> None:
        raise KeyboardInterrupt

    path, vary = Path("runs.jsonl"), {"REPLICAS": [1, 2, 3]}
    whole = program(f"{SWEEP} --format jsonl")
    path.write_text(whole[: whole.index("\n") + 30])
    with pytest.raises(KeyboardInterrupt):
        sweep(lab, vary, seeds=4, resume=path, progress=interrupt)
    assert path.read_text().count("\n") == 2
    program(f"{SWEEP} --resume {path}")
    assert path.read_text() == whole
    Path("shop.yml").write_text("services: {web: {image: other}}")
    with pytest.raises(RecordError, match="another batch"):
        sweep(Lab.load("scenario.yaml"), vary, seeds=4, resume=path)


def test_a_file_of_the_program_keeps_its_reboots(lab: Lab, program: Program) -> None:
    records = program("check scenario.yaml --format jsonl")
    Path("runs.jsonl").write_text(records)
    assert check(lab, resume="runs.jsonl").data()["reboot_count"] > 0
    assert Path("runs.jsonl").read_text() == records


def test_findings_equal_those_of_the_program(lab: Lab, program: Program) -> None:
    findings = check(lab, resume="runs.jsonl")
    assert not findings
    printed = json.loads(program("check scenario.yaml --format json"))
    assert findings.data() == printed
    assert {it.kind for it in findings.verdict.findings} == {"expected", "quorum"}
    records = program("check scenario.yaml --format jsonl")
    assert Path("runs.jsonl").read_text() == records
    assert "power worker1" in findings.to_polars()["cause"]
    assert not Lab(findings.scenario(findings.violations[0])).run(check=False)
    assert check(lab, Search(faults=0))
    with pytest.warns(UserWarning, match="several failures"):
        check(lab, Search(faults=2, runs=2))
