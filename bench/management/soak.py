"""Keeps a one-node cluster busy with short jobs and crashing services, and prints its memory every two minutes."""

import argparse
import json
import os
import time
from contextlib import suppress
from pathlib import Path

from fleet.node import Node, retry

JOBS, SERVICES, SECONDS_PER_ROW = 10, 3, 120


def footprint(command: str) -> str:
    """The process ID, private memory and open files of `holdfast COMMAND`, as table cells."""
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "cmdline").read_text().split("\0")[1:2] == [command]:
                kilobytes = int((process / "status").read_text().split("RssAnon:")[1].split()[0])
                return f"{process.name} | {kilobytes / 1024:.0f} | {len(os.listdir(process / 'fd'))}"
    raise RuntimeError(f"holdfast {command} is not running")


def start_load(node: Node, runs: Path, crashes: Path) -> None:
    """Each job run and each crash adds one byte to its file."""
    job = {"kind": "Job", "run": "command", "schedule": f"every {JOBS}s", "user": "root"}
    service = {"type": "process", "user": "root", "command": ["sh", "-c", 'sleep 5; echo >>"$0"; exit 1', str(crashes)]}
    roles = {f"service-{n}": {"restarts": "100 in 1m", "resources": {"main": service}} for n in range(SERVICES)}
    node.command("apply", "-f", "-", text=json.dumps({"roles": roles}))
    for number in range(JOBS):
        document = {**job, "name": f"job-{number}", "command": ["sh", "-c", 'echo done; echo >>"$0"', str(runs)]}
        node.command("apply", "-f", "-", text=json.dumps(document))


def main() -> None:
    parser = argparse.ArgumentParser(prog="run-soak", formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("directory", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--minutes", type=int, default=30, help="how long it runs")
    parser.add_argument("--dist", type=Path, default="dist", help="the build to measure")
    options = parser.parse_args()
    if os.getpid() != 1:
        parser.error("start it with bench/management/run-soak, which creates the namespaces")

    node = Node(options.dist.resolve(), options.directory)
    runs, crashes = options.directory / "runs", options.directory / "crashes"
    start_load(node, runs, crashes)
    print("| Minute | Job runs | Crashes | Agent: PID | MB | Files | Management: PID | MB | Files |")
    print("|" + " --: |" * 9)
    for seconds in range(SECONDS_PER_ROW, options.minutes * 60 + 1, SECONDS_PER_ROW):
        time.sleep(SECONDS_PER_ROW)
        retry(lambda: node.api("GET", "/overview"))
        counts = f"{seconds // 60} | {runs.stat().st_size} | {crashes.stat().st_size}"
        print(f"| {counts} | {footprint('agent')} | {footprint('management')} |")


main()
