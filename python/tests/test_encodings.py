"""Files are read as the program reads them."""

from pathlib import Path

import pytest

from docker_swarmlab import Lab, ScenarioError

SCENARIO = "cluster: {managers: 1}\ntitle: 상점\n"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be"])
def test_a_byte_order_mark_states_the_encoding(tmp_path: Path, encoding: str) -> None:
    path = tmp_path / "a.yaml"
    path.write_bytes(f"\ufeff{SCENARIO}".encode(encoding))
    assert "title: 상점" in Lab.load(path).start().scenario()


@pytest.mark.parametrize(
    ("encoding", "cause"),
    [("cp949", "line 2 is not text in UTF-8"), ("utf-16-le", "UTF-16 without a byte order mark")],
)
def test_any_other_file_is_refused(tmp_path: Path, encoding: str, cause: str) -> None:
    path = tmp_path / "a.yaml"
    path.write_bytes(SCENARIO.encode(encoding))
    with pytest.raises(ScenarioError, match=f"a.yaml: .*{cause}"):
        Lab.load(path)
