"""A real one-node cluster: leash, agent, etcd, management service and fleet server."""

import json
import os
import re
import secrets
import ssl
import subprocess
import time
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass
from http.client import HTTPMessage, HTTPSConnection
from pathlib import Path
from typing import Any

ADDRESS = "10.77.0.1"
CONSOLE_PORT, FLEET_PORT, ETCD_PORT = 7400, 7410, 2379


def send(
    port: int, tls: ssl.SSLContext, route: str, body: bytes | None = None, headers: dict[str, str] | None = None
) -> tuple[str, HTTPMessage]:
    """Sends one request on a new connection, with a full TLS handshake."""
    with closing(HTTPSConnection(ADDRESS, port, context=tls, timeout=60)) as connection:
        connection.request(*route.split(), body, headers or {})
        response = connection.getresponse()
        text = response.read().decode()
        if response.status >= 300:
            raise RuntimeError(f"{route}: {response.status} {text}")
        return text, response.headers


def retry(action: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + 90
    while time.monotonic() < deadline:
        with suppress(OSError, RuntimeError):
            return action()
        time.sleep(1)
    return action()


@dataclass
class Usage:
    cpu_seconds: float = 0
    megabytes: float = 0


def usage() -> dict[str, Usage]:
    """CPU time and proportional set size of the other processes in this namespace, by program."""
    programs: dict[str, Usage] = {}
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            program, *arguments = (process / "cmdline").read_text().split("\0")
            if not program or process.name == str(os.getpid()):
                continue
            name = arguments[0] if Path(program).name == "holdfast" else Path(program).name
            total = programs.setdefault(name, Usage())
            ticks = (process / "stat").read_text().rsplit(")", 1)[1].split()[11:13]
            total.cpu_seconds += sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")
            total.megabytes += int((process / "smaps_rollup").read_text().split("Pss:")[1].split()[0]) * 1024 / 1e6
    return programs


class Node:
    def __init__(self, dist: Path, directory: Path) -> None:
        self.program, self.data = dist / "holdfast", directory / "fleet"
        state, run = directory / "state", directory / "run"
        for path in state, run, self.data:
            path.mkdir(0o700)
        os.environ.update(HOLDFAST_STATE=str(state), HOLDFAST_RUN=str(run))
        links = f"link set lo up\nlink add eth0 up type veth peer eth1\nlink set eth1 up\naddr add {ADDRESS}/24 dev eth0"
        subprocess.run(["ip", "-batch", "-"], input=links, text=True, check=True)
        leash = [dist / "holdfast-leash", "--state", state, "--run", run]
        with open(directory / "node.log", "w") as log:
            subprocess.Popen(
                [*leash, "--", self.program, "agent", "--state", state, "--run-dir", run], stdout=log, stderr=log
            )
        retry((run / "agent.sock").stat)
        self.command("cluster", "create", "bench", "--address", ADDRESS, "--node", "a")
        first = json.loads(retry(lambda: self.command("console", "password", "--json")))["oneTimePassword"]

        self.tls = ssl.create_default_context(cafile=state / "trust/ca.crt")
        self.etcd_tls = ssl.create_default_context(cafile=state / "trust/ca.crt")
        self.etcd_tls.load_cert_chain(state / "trust/node.crt", state / "trust/node.key")
        self.headers = {"Content-Type": "application/json"}
        login = json.dumps({"name": "admin", "password": first, "newPassword": secrets.token_hex()}).encode()
        session, headers = retry(lambda: send(CONSOLE_PORT, self.tls, "POST /api/v1/session", login, self.headers))
        self.headers |= {"Cookie": headers["Set-Cookie"].split(";")[0], "Holdfast-Csrf": json.loads(session)["csrf"]}

    def command(self, *arguments: str, text: str = "") -> str:
        result = subprocess.run([self.program, *arguments], input=text, text=True, capture_output=True)
        if result.returncode != 0:
            raise RuntimeError(f"holdfast {' '.join(arguments)}: {result.stdout}{result.stderr}")
        return result.stdout

    def api(self, method: str, path: str, body: object = None) -> Any:
        content = None if body is None else json.dumps(body).encode()
        return json.loads(send(CONSOLE_PORT, self.tls, f"{method} /api/v1{path}", content, self.headers)[0])

    def start_fleet(self) -> None:
        server = {"type": "fleet-server", "path": str(self.data), "address": ADDRESS}
        role = {"possible-owners": ["a"], "resources": {"server": server}}
        self.command("apply", "-f", "-", text=json.dumps({"roles": {"fleet": role}}))
        retry(lambda: self.api("GET", "/fleet"))
        policy = {
            "kind": "Policy",
            "name": "office",
            "fleet": [{"machines": "*", "paths": ["/home"]}],
            "schedule": f"0 {(time.gmtime().tm_hour + 12) % 24} * * *",
            "rpo": "2d",
        }
        self.command("apply", "-f", "-", text=json.dumps(policy))

    def etcd_writes(self) -> float:
        metrics, _ = send(ETCD_PORT, self.etcd_tls, "GET /metrics")
        return float(re.findall(r"^etcd_server_proposals_committed_total (.+)", metrics, re.MULTILINE)[0])
