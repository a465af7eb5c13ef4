"""Runs several idle nodes side by side, each in its own namespaces, and measures them over the same period."""

import argparse
import json
import os
import re
import subprocess
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import Any

from fleet.node import CONSOLE_PORT, Node, retry, send

ITEMS_PER_POLICY, SETTLING_SECONDS = 100, 45
FAILURES, SECONDS_BETWEEN_FAILURES = 5, 6.2


@dataclass(frozen=True)
class Setup:
    items: int
    is_baseline: bool = False
    is_dev: bool = False
    has_service: bool = True


SETUPS = {
    "node-0": Setup(0),
    "node-50": Setup(50),
    "node-500": Setup(500),
    "node-500-stopped": Setup(500, has_service=False),
    "dev-50": Setup(50, is_dev=True),
    "baseline-node-50": Setup(50, is_baseline=True),
    "baseline-dev-50": Setup(50, is_baseline=True, is_dev=True),
}
RATIOS = [("node-500", "node-500-stopped"), ("node-50", "baseline-node-50"), ("dev-50", "baseline-dev-50")]


class Dev(Node):
    """`holdfast dev`, which is only given commands."""

    def __init__(self, dist: Path, directory: Path) -> None:
        self.program = dist / "holdfast"
        os.environ.update(HOLDFAST_RUN=str(directory / "state"))
        subprocess.run("ip link set lo up".split(), check=True)
        with open(directory / "node.log", "w") as log:
            subprocess.Popen([self.program, "dev", "--state", directory / "state"], stdout=log, stderr=log)
        retry(lambda: self.command("policy", "list"))


def cpu_seconds() -> Counter[str]:
    """CPU time in this namespace by program. Processes that have ended count as helpers."""
    seconds: Counter[str] = Counter()
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            program, *arguments = (process / "cmdline").read_text().split("\0")
            if program and process.name != str(os.getpid()):
                fields = (process / "stat").read_text().rsplit(")", 1)[1].split()[11:15]
                user, system, *children = (int(ticks) / os.sysconf("SC_CLK_TCK") for ticks in fields)
                seconds[arguments[0] if Path(program).name == "holdfast" else Path(program).name] += user + system
                seconds["helpers"] += sum(children)
    return seconds


def agent_requests(node: Node) -> int:
    metrics, _ = send(CONSOLE_PORT, node.tls, "GET /metrics", headers=node.headers)
    return int(re.findall(r"^holdfast_management_agent_requests_total (\d+)", metrics, re.MULTILINE)[0])


def add_items(node: Node, directory: Path, count: int) -> None:
    name = node.command("node", "list").splitlines()[1].split()[0]
    retry(lambda: node.command("vault", "create", "main", f"location={directory / 'vault'}", f"node={name}"))
    node.command("vault", "sheet", "main")
    node.command("vault", "sheet", "main", "--saved")
    paths = [directory / "data" / f"d{number}" for number in range(count)]
    for path in paths:
        path.mkdir(parents=True)
    for first in range(0, count, ITEMS_PER_POLICY):
        policy = {
            "kind": "Policy",
            "name": f"files-{first}",
            "user": "root",
            "items": [{"directory": str(path), "node": name} for path in paths[first : first + ITEMS_PER_POLICY]],
            "vaults": ["main"],
            "schedule": f"0 {(time.gmtime().tm_hour + 12) % 24} * * *",
            "retention": {"keep": {"last": 7}},
            "rpo": "2d",
        }
        retry(lambda: node.command("apply", "-f", "-", text=json.dumps(policy)))


def time_alerts(node: Node, directory: Path) -> dict[str, list[float]]:
    """Seconds from the first exit of a failing program until the API lists its alert, for jobs and for roles."""

    def fail(number: int) -> None:
        time.sleep(number * SECONDS_BETWEEN_FAILURES)
        for name in f"job-{number}", f"role-{number}":
            script = 'test -e "$0" || touch "$0"; exit 1'
            program = {"user": "root", "command": ["sh", "-c", script, str(directory / name)]}
            job = {"kind": "Job", "name": name, "run": "command", "retries": {"permanent": "0"}, **program}
            role = {"roles": {name: {"resources": {"main": {"type": "process", **program}}}}}
            node.command("apply", "-f", "-", text=json.dumps(job if name.startswith("job") else role))
        node.command("job", "run", f"job-{number}")

    delays: dict[str, float] = {}
    with ThreadPoolExecutor(FAILURES) as pool:
        failures, deadline = [pool.submit(fail, number) for number in range(FAILURES)], time.monotonic() + 150
        while len(delays) < 2 * FAILURES:
            for failure in filter(lambda one: one.done(), failures):
                failure.result()
            if time.monotonic() > deadline:
                raise RuntimeError(f"Only these failures raised an alert: {sorted(delays)}")
            for kind in "job", "role":
                for name in re.findall(rf"{kind}-\d+", json.dumps(node.api("GET", f"/alerts?rule={kind}-failed"))):
                    delays.setdefault(name, time.time() - (directory / name).stat().st_mtime)
            time.sleep(0.2)
    return {kind: [delay for name, delay in delays.items() if name.startswith(kind)] for kind in ("job", "role")}


def report(result: object) -> None:
    """Ends a stage, and waits until every other node has ended it too."""
    print(json.dumps(result))
    sys.stdin.readline()


def run_node(setup: Setup, options: argparse.Namespace) -> None:
    os.environ.update(HOME=str(options.directory), TZ="UTC")
    dist = options.baseline if setup.is_baseline else options.dist
    node = (Dev if setup.is_dev else Node)(dist.resolve(), options.directory)
    add_items(node, options.directory, setup.items)
    if not setup.has_service:
        node.command("role", "stop", "management")
    report(None)

    time.sleep(SETTLING_SECONDS)
    is_counted = setup.has_service and not setup.is_dev and not setup.is_baseline
    requests = agent_requests(node) if is_counted else None
    before, started = cpu_seconds(), time.monotonic()
    time.sleep(options.seconds)
    cpu = {name: 100 * used / (time.monotonic() - started) for name, used in (cpu_seconds() - before).items()}
    report({"cpu": cpu, "requests": None if requests is None else agent_requests(node) - requests})
    report(time_alerts(node, options.directory) if setup.items == 50 and not setup.is_dev else {})


def compare(options: argparse.Namespace) -> None:
    def start(name: str) -> subprocess.Popen[str]:
        (options.directory / name).mkdir()
        unshare = "unshare --net --pid --fork --kill-child --mount-proc".split()
        command = [*unshare, sys.executable, "-B", "-u", __file__, options.directory / name, *sys.argv[2:]]
        worker = subprocess.Popen([*command, "--node", name], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        result_of(worker)  # One at a time, because a node that gets too little CPU time loses its lease.
        return worker

    def result_of(worker: subprocess.Popen[str]) -> Any:
        return json.loads(worker.stdout.readline() or sys.exit(f"{worker.args[-1]} has failed."))

    def next_stage() -> dict[str, Any]:
        for worker in workers.values():
            print(file=worker.stdin, flush=True)
        return {name: result_of(worker) for name, worker in workers.items()}

    names = options.only or [name for name, setup in SETUPS.items() if options.baseline or not setup.is_baseline]
    workers = {name: start(name) for name in names}
    totals: dict[str, float] = {}
    for name, idle in next_stage().items():
        totals[name] = sum(idle["cpu"].values())
        parts = ", ".join(f"{program} {percent:.2f}" for program, percent in sorted(idle["cpu"].items()))
        requests = "" if idle["requests"] is None else f"; {idle['requests']} requests to the agent"
        print(f"{name}: {totals[name]:.2f} % of a core ({parts}){requests}")
    for name, other in RATIOS:
        if name in totals and other in totals:
            print(f"{name} / {other}: {totals[name] / totals[other]:.2f}")
    for name, kinds in next_stage().items():
        for kind, delays in kinds.items():
            print(f"{name}: a failed {kind} alerts after {median(delays):.1f} s, at most {max(delays):.1f} s")


def main() -> None:
    parser = argparse.ArgumentParser(prog="run-idle", formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("directory", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--node", choices=SETUPS, help=argparse.SUPPRESS)
    parser.add_argument("--baseline", type=Path, help="another build, for two more nodes to compare with")
    parser.add_argument("--dist", type=Path, default="dist", help="the build to measure")
    parser.add_argument("--seconds", type=int, default=300, help="how long; a full refresh comes every 300")
    parser.add_argument("--only", choices=SETUPS, action="append", help="run only these set-ups")
    options = parser.parse_args()
    if os.getpid() != 1:
        parser.error("start it with bench/management/run-idle, which creates the namespaces")
    if not options.baseline and any(SETUPS[name].is_baseline for name in options.only or []):
        parser.error("a baseline set-up needs --baseline")
    if options.node:
        run_node(SETUPS[options.node], options)
    else:
        compare(options)


main()
