"""The fleet benchmark. Start it with bench/management/run-fleet; the README there describes the method."""

import argparse
import json
import os
import shutil
import socket
import ssl
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from statistics import median

from browser import Browser
from machine import Machine
from node import ADDRESS, Node, Usage, retry, usage

POLL_SECONDS, CLIENTS, PEER_PORT = 60, 10, 8000
RESTIC = os.environ.get("RESTIC", "restic")


def timed(action: Callable[[], object]) -> float:
    started = time.monotonic()
    action()
    return time.monotonic() - started


def show(name: str, milliseconds: list[float]) -> None:
    print(f"{name}: median {median(milliseconds):.0f} ms, from {min(milliseconds):.0f} to {max(milliseconds):.0f}")


def measure_idle(node: Node, name: str, machines: list[Machine], seconds: int) -> tuple[float, float, float]:
    """Returns percent of a core, megabytes, and etcd writes per minute."""
    writes, before, started = node.etcd_writes(), usage(), time.monotonic()
    for number in range(len(machines) * seconds // POLL_SECONDS):
        time.sleep(max(0, started + number * POLL_SECONDS / len(machines) - time.monotonic()))
        if "run" in machines[number % len(machines)].poll():
            raise RuntimeError("An idle machine got a job.")
    time.sleep(max(0, started + seconds - time.monotonic()))
    after, elapsed = usage(), time.monotonic() - started
    rate = (node.etcd_writes() - writes) * 60 / elapsed
    cpu = {key: 100 * (after[key].cpu_seconds - before.get(key, Usage()).cpu_seconds) / elapsed for key in after}
    parts = ", ".join(f"{key} {cpu[key]:.1f} % {one.megabytes:.0f} MB" for key, one in after.items() if cpu[key])
    print(f"{name}, {elapsed:.0f} s: {parts}; {rate:.0f} etcd writes a minute")
    return sum(cpu.values()), sum(one.megabytes for one in after.values()), rate


def measure_page(node: Node, directory: Path, count: int) -> None:
    if sum(machine["jobs"][0]["rpoMet"] for machine in node.api("GET", "/fleet")["machines"]) != count:
        raise RuntimeError("Not every machine meets its RPO.")
    show("GET /api/v1/fleet", [1000 * timed(lambda: node.api("GET", "/fleet")) for _ in range(20)])
    with closing(Browser(directory / "chromium", node.headers["Cookie"])) as browser:
        show("console load at the fleet page", [browser.load_ms() for _ in range(3)])
        show("fleet page", [browser.open_ms() for _ in range(5)])


def start_peer(node: Node, directory: Path, machines: list[Machine]) -> None:
    # Copies of the empty vaults, so that both servers have the same keys and chunk boundaries.
    for machine in machines:
        shutil.copytree(node.data / "machines" / machine.name / "vault", directory / "peer" / machine.name)
    openssl = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=peer"
    openssl += f" -addext subjectAltName=IP:{ADDRESS} -keyout rclone.key -out rclone.pem"
    subprocess.run(openssl.split(), cwd=directory, check=True, capture_output=True)
    rclone = f"rclone -q serve restic peer --append-only --addr {ADDRESS}:{PEER_PORT} --user a --pass b"
    subprocess.Popen([*rclone.split(), "--cert", "rclone.pem", "--key", "rclone.key"], cwd=directory)
    tls = ssl.create_default_context(cafile=directory / "rclone.pem")
    retry(lambda: tls.wrap_socket(socket.create_connection((ADDRESS, PEER_PORT)), server_hostname=ADDRESS).close())


def measure_backups(directory: Path, machines: list[Machine], megabytes: int, rounds: int) -> None:
    def back_up(server: str, machine: Machine) -> None:
        url = machine.repository if server == "fleet" else f"rest:https://a:b@{ADDRESS}:{PEER_PORT}/{machine.name}/"
        command = [RESTIC, "-q", "--no-cache", "--cacert", f"{server}.pem", "-r", url, "backup", "source"]
        subprocess.run(command, cwd=directory, check=True, env=os.environ | {"RESTIC_PASSWORD": machine.password})

    def flush() -> None:
        subprocess.run(["sync", "-f", directory], check=True)

    times: dict[str, list[float]] = {"fleet": [], "rclone": []}
    flushed: dict[str, list[float]] = {"fleet": [], "rclone": []}
    before = usage()
    with ThreadPoolExecutor(CLIENTS) as pool:
        for number in range(rounds):
            (directory / "source").write_bytes(os.urandom(megabytes << 20))
            for server in sorted(times, reverse=number % 2 == 1):
                flush()
                times[server].append(1000 * timed(lambda: list(pool.map(back_up, [server] * CLIENTS, machines))))
                flushed[server].append(times[server][-1] + 1000 * timed(flush))
    for server, milliseconds in times.items():
        cpu = (usage()[server].cpu_seconds - before[server].cpu_seconds) / rounds
        show(f"{CLIENTS} restic clients to {server}, which used {cpu:.2f} CPU s a round", milliseconds)
    print(f"fleet / rclone: {median(times['fleet']) / median(times['rclone']):.2f}")
    print(f"the same until the data is on disk: {median(flushed['fleet']) / median(flushed['rclone']):.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="run-fleet", formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("directory", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--machines", type=int, default=1000, help="simulated machines")
    parser.add_argument("--seconds", type=int, default=60, help="how long they poll")
    parser.add_argument("--megabytes", type=int, default=32, help="what each restic client backs up in a round")
    parser.add_argument("--rounds", type=int, default=4, help="rounds of backups to each server")
    parser.add_argument("--dist", type=Path, default="dist", help="the build to measure")
    options = parser.parse_args()
    if os.getpid() != 1:
        parser.error("start it with bench/management/run-fleet, which creates the namespaces")
    directory, seconds = options.directory, options.seconds

    node = Node(options.dist.resolve(), directory)
    time.sleep(seconds / 6)
    baseline = measure_idle(node, "no fleet server", [], seconds // 3)
    node.start_fleet()
    authority = json.loads((node.data / "server.json").read_text())["value"]["authority"]["certificate"]
    (directory / "fleet.pem").write_text(authority)
    tls, started = ssl.create_default_context(cadata=authority), time.monotonic()
    tls.set_ecdh_curve("prime256v1")  # Otherwise the result depends on this machine's OpenSSL configuration.
    with ThreadPoolExecutor(4) as pool:
        names = (f"m{number:04}" for number in range(options.machines))
        machines = list(pool.map(lambda name: Machine(node, tls, name).complete_first_run(), names))
    print(f"enrollments and first runs: {time.monotonic() - started:.0f} s")
    time.sleep(seconds / 6)
    idle = measure_idle(node, f"{len(machines)} idle machines", machines, seconds)
    cpu, memory, writes = (after - before for after, before in zip(idle, baseline))
    print(f"the fleet adds {cpu:.1f} % of a core, {memory:.0f} MB and {writes:.0f} etcd writes a minute")
    measure_page(node, directory, len(machines))

    clients = [Machine(node, tls, f"restic{number}") for number in range(CLIENTS)]
    start_peer(node, directory, clients)
    measure_backups(directory, clients, options.megabytes, options.rounds)


main()
