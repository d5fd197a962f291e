"""Compares `docker stack config` of the real and the simulated client on random stack files."""

import argparse
import difflib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

from .generate import ENV_FILES, VARIABLES, stack
from .style import write

BATCH = 25
# Of several mistakes the real client reports one by chance.
TRIES = 60


@dataclass
class Tally:
    files: int = 0
    refused: int = 0
    differences: list[str] = field(default_factory=list)


def comparable(text: str) -> list[str]:
    """The lines without the simulator's hints. Warnings come in the random order of Go's maps."""
    lines = [line for line in text.split("\n") if not line.startswith("hint: ")]
    warnings = sorted(line for line in lines if line.startswith("WARN["))
    rest = [line for line in lines if line not in warnings]
    # That order also decides which of them come before an error.
    return rest + warnings if lines[-1] == "[exit 0]" else rest


def real(folder: Path, command: str) -> list[str]:
    # The command needs no engine, and must not find one.
    environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "DOCKER_HOST": f"unix://{folder}/none"}
    run = subprocess.run(
        command.split(),
        cwd=folder,
        env=environment | VARIABLES | {"TZ": "UTC", "GOGC": "off"},
        capture_output=True,
    )
    text = (run.stdout + run.stderr).decode().replace(str(folder), "/root")
    warning = r'(?m)^time="[^"]*" level=warning msg=(".*")$'
    text = re.sub(warning, lambda found: f"WARN[0000] {json.loads(found[1])}", text)
    return comparable(f"{text}[exit {run.returncode}]")


def simulated(program: Path, folder: Path, commands: list[str]) -> list[list[str]]:
    lines = "".join(f'{command} 2>&1; echo "[exit $?]"\n' for command in commands)
    run = subprocess.run(
        [program, "shell", "--color", "never", "scenario.yaml"],
        cwd=folder,
        input=lines.encode(),
        stdout=subprocess.PIPE,
    )
    outputs = re.findall(r'(?ms)"\[exit \$\?\]"\n(.*?^\[exit \d+\])$', run.stdout.decode())
    return [comparable(output) for output in outputs]


def compare(program: Path, folder: Path, seeds: range) -> Tally:
    tally = Tally()
    commands = []
    for seed in seeds:
        random = Random(seed)
        command = "docker stack config"
        for index, file in enumerate(stack(random)):
            (folder / f"{seed}-{index}.yml").write_bytes(write(random, file))
            command += f" -c {seed}-{index}.yml"
            tally.files += 1
        commands.append(command)
    for command, ours in zip(commands, simulated(program, folder, commands), strict=True):
        theirs = real(folder, command)
        both_refuse = "[exit 0]" not in ours + theirs
        tally.refused += both_refuse
        if theirs == ours or both_refuse and any(real(folder, command) == ours for _ in range(TRIES)):
            continue
        lines = difflib.unified_diff(theirs, ours, "real", "simulated", lineterm="")
        tally.differences.append("\n".join([command, *list(lines)[:30]]))
    return tally


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the swarmlab program")
    parser.add_argument("--count", type=int, default=1050, help="commands, each with one to three files")
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first command")
    arguments = parser.parse_args()
    folder = Path(tempfile.mkdtemp(prefix="stacks")).resolve()
    scenario = {"version": 1, "cluster": {"managers": 1}, "environment": VARIABLES}
    for name, text in {**ENV_FILES, "scenario.yaml": json.dumps(scenario)}.items():
        (folder / name).write_bytes(text.encode())
    seeds = range(arguments.seed, arguments.seed + arguments.count)
    batches = [seeds[start : start + BATCH] for start in range(0, len(seeds), BATCH)]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        tallies = list(pool.map(lambda batch: compare(arguments.program.resolve(), folder, batch), batches))
    if differences := [text for tally in tallies for text in tally.differences]:
        sys.exit("\n\n".join([*differences, f"{len(differences)} differ; the files are in {folder}"]))
    shutil.rmtree(folder)
    files, refused = sum(tally.files for tally in tallies), sum(tally.refused for tally in tallies)
    print(f"{files} files in {len(seeds)} commands agree ({refused} refused by both)")


if __name__ == "__main__":
    main()
