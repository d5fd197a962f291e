"""Law: directly after a deployment, a plan of the same file against the import changes no spec.

The real client deploys, so the specs are not made by the code that plans.
"""

import json
import shutil
import subprocess
from random import Random

import pytest

from served import PROGRAM, Served
from stacks.deployable import EXTERNAL_NAMES, deployable
from stacks.generate import ENV_FILES, VARIABLES
from stacks.style import write

BATCH = 20
DEPLOY = ["docker", "stack", "deploy", "--detach", "-c", "shop.yml", "shop"]
PLAN = [PROGRAM, "plan", "shop.yml", "--from-docker", "--format", "json", "--show-values"]


def plan_after_deployment(folder):
    """None if docker refuses the file."""
    with Served(folder) as served:
        for name in EXTERNAL_NAMES:
            served.client().networks.create(name, driver="overlay")
        options = {"cwd": folder, "env": served.environment() | VARIABLES, "capture_output": True}
        if subprocess.run(DEPLOY, **options).returncode != 0:
            return None
        planned = subprocess.run(PLAN, **options)
    assert planned.stdout, planned.stderr
    return json.loads(planned.stdout)


@pytest.mark.skipif(not shutil.which("docker"), reason="needs docker")
@pytest.mark.parametrize("first_seed", range(0, 3 * BATCH, BATCH))
def test_a_deployed_stack_has_nothing_to_change(tmp_path, first_seed):
    for name, text in ENV_FILES.items():
        (tmp_path / name).write_bytes(text.encode())
    deployed = 0
    for seed in range(first_seed, first_seed + BATCH):
        random = Random(seed)
        (tmp_path / "shop.yml").write_bytes(write(random, deployable(random)))
        if plan := plan_after_deployment(tmp_path):
            deployed += 1
            assert plan["refusal"] is None, seed
            changes = [it for it in plan["changes"] if it["action"] != "keep"]
            assert changes == [], seed
    assert deployed >= BATCH // 3
