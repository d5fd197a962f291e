"""The manual, the notebook and the stubs agree with the package."""

import ast
import inspect
import re
import shutil
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest
from nbclient import NotebookClient
from traitlets.config import Config

from docker_swarmlab import _native

PACKAGE = Path(__file__).parent.parent


@pytest.mark.parametrize("page", ["README.md", "../docs/guides/python.md"])
def test_examples_run(page: str) -> None:
    Path("scenarios").symlink_to(PACKAGE.parent / "scenarios")
    blocks = re.findall(r"```python\n(.*?)```", (PACKAGE / page).read_text(), re.DOTALL)
    assert blocks
    exec("\n".join(blocks), {})


def test_the_notebook_finds_safe_settings() -> None:
    notebook = nbformat.read(PACKAGE / "examples/update-settings.ipynb", as_version=4)
    NotebookClient(notebook, config=Config(KernelManager={"transport": "ipc"})).execute()
    *_, best, swarm = (out.data for cell in notebook.cells for out in cell.get("outputs", ()))
    assert "--health-cmd" in best["text/plain"]
    assert "start-first" in best["text/plain"]
    assert "shop.4" in swarm["image/svg+xml"]


def test_the_stubs_have_every_method_with_its_parameters() -> None:
    stubs = ast.parse(Path(_native.__file__).with_name("_native.pyi").read_text())
    classes = {node.name: node for node in stubs.body if isinstance(node, ast.ClassDef)}
    for name, real in inspect.getmembers(_native, inspect.isclass):
        declared = {
            node.name: [argument.arg for argument in node.args.args]
            for node in classes[name].body
            if isinstance(node, ast.FunctionDef) and not node.name.startswith("_")
        }
        assert declared == {
            key: list(inspect.signature(member).parameters) if callable(member) else ["self"]
            for key, member in inspect.getmembers(real)
            if not key.startswith("_")
        }


def test_the_property_of_the_tutorial_fails_until_the_stack_is_fixed() -> None:
    docs = PACKAGE.parent / "docs"
    page = (docs / "tutorials/property-tests.md").read_text(encoding="utf-8")
    (code,) = re.findall(r"```python\n(.*?)```", page, re.DOTALL)
    Path("test_shop.py").write_text(code)

    def run_pytest(stack: str) -> subprocess.CompletedProcess[str]:
        shutil.copy(docs / "sample/story" / stack, "shop.yml")
        command = [sys.executable, "-m", "pytest", "--hypothesis-seed=1"]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    assert "ViolationError" in run_pytest("shop.yml").stdout
    assert run_pytest("shop-fixed.yml").returncode == 0
