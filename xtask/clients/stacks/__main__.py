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

COMMANDS_PER_BATCH = 25
# Of several mistakes the real client reports one by chance.
TRIES = 60
DIFF_LINES_MAX = 30


@dataclass
class Tally:
    files: int = 0
    refused: int = 0
    differences: list[str] = field(default_factory=list)


def comparable(text: str) -> list[str]:
    """The lines without the simulator's hints. Warnings come in the random order of Go's maps."""
    lines = [line for line in text.split("\n") if not line.startswith("hint: ")]
    warnings = sorted(line for line in lines if line.startswith("WARN["))
    other_lines = [line for line in lines if line not in warnings]
    # The random order also decides which warnings precede an error, so a failure has none here.
    return other_lines + warnings if lines[-1] == "[exit 0]" else other_lines


def real(folder: Path, command: str) -> list[str]:
    # The command needs no engine, and must not find one.
    environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "DOCKER_HOST": f"unix://{folder}/none"}
    run = subprocess.run(
        command.split(),
        cwd=folder,
        env=environment | VARIABLES | {"TZ": "UTC", "GOGC": "off"},
        capture_output=True,
    )

    # Write the folder and the warnings as the simulated client does.
    text = (run.stdout + run.stderr).decode().replace(str(folder), "/root")
    warning = r'(?m)^time="[^"]*" level=warning msg=(".*")$'
    text = re.sub(warning, lambda match: f"WARN[0000] {json.loads(match[1])}", text)
    return comparable(f"{text}[exit {run.returncode}]")


def simulated(program: Path, folder: Path, commands: list[str]) -> list[list[str]]:
    lines = "".join(f'{command} 2>&1; echo "[exit $?]"\n' for command in commands)
    run = subprocess.run(
        [program, "shell", "--color", "never", "scenario.yaml"],
        cwd=folder,
        input=lines.encode(),
        stdout=subprocess.PIPE,
    )

    # The shell echoes each line, so an output stands between that echo and its exit code.
    outputs = re.findall(r'(?ms)"\[exit \$\?\]"\n(.*?^\[exit \d+\])$', run.stdout.decode())
    return [comparable(output) for output in outputs]


def write_files(folder: Path, seed: int) -> list[str]:
    """Writes the stack files of one command, and returns their names."""
    random = Random(seed)
    names = []
    for index, file in enumerate(stack(random)):
        name = f"{seed}-{index}.yml"
        (folder / name).write_bytes(write(random, file))
        names.append(name)
    return names


def compare(program: Path, folder: Path, seeds: range) -> Tally:
    tally = Tally()
    commands = []
    for seed in seeds:
        names = write_files(folder, seed)
        tally.files += len(names)
        commands.append("docker stack config" + "".join(f" -c {name}" for name in names))

    for command, ours in zip(commands, simulated(program, folder, commands), strict=True):
        theirs = real(folder, command)
        both_refuse = "[exit 0]" not in ours + theirs
        if both_refuse:
            tally.refused += 1

        if theirs == ours:
            continue
        if both_refuse and any(real(folder, command) == ours for _ in range(TRIES)):
            continue

        diff = list(difflib.unified_diff(theirs, ours, "real", "simulated", lineterm=""))
        tally.differences.append("\n".join([command, *diff[:DIFF_LINES_MAX]]))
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
    batches = [
        seeds[start : start + COMMANDS_PER_BATCH] for start in range(0, len(seeds), COMMANDS_PER_BATCH)
    ]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        tallies = list(pool.map(lambda batch: compare(arguments.program.resolve(), folder, batch), batches))

    if differences := [text for tally in tallies for text in tally.differences]:
        sys.exit("\n\n".join([*differences, f"{len(differences)} differ; the files are in {folder}"]))

    shutil.rmtree(folder)
    files = sum(tally.files for tally in tallies)
    refused = sum(tally.refused for tally in tallies)
    print(f"{files} files in {len(seeds)} commands agree ({refused} refused by both)")


if __name__ == "__main__":
    main()
