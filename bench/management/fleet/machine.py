"""A simulated machine that speaks the protocol of docs/design/fleet.md."""

import base64
import hashlib
import json
import secrets
import ssl

from node import ADDRESS, FLEET_PORT, Node, send

CLAIMS = "hostname bench\nos linux\nclient restic\nversion 0.18.0\n"


class Machine:
    def __init__(self, node: Node, tls: ssl.SSLContext, name: str) -> None:
        credential = secrets.token_hex(32)
        self.name, self.tls, self.login = name, tls, f"{name}:{credential}"
        self.repository = f"rest:https://{self.login}@{ADDRESS}:{FLEET_PORT}/vaults/{name}/"
        secret = node.api("POST", "/fleet/enrollments", {"name": name})["token"].split(",")[3]
        self.password = self.post("/v1/enroll", f"secret {secret}\ncredential {credential}\n{CLAIMS}")["password"]

    def post(self, path: str, body: str) -> dict[str, str]:
        headers = {"Authorization": f"Basic {base64.b64encode(self.login.encode()).decode()}"}
        text, _ = send(FLEET_PORT, self.tls, f"POST {path}", body.encode(), headers)
        return dict(line.split(" ", 1) for line in text.splitlines())

    def poll(self) -> dict[str, str]:
        return self.post("/v1/poll", CLAIMS)

    def complete_first_run(self) -> "Machine":
        """Uploads random text as a snapshot, which the server does not read before its weekly check."""
        run, content = self.poll()["run"], secrets.token_hex(200)
        snapshot = hashlib.sha256(content.encode()).hexdigest()
        self.post(f"/vaults/{self.name}/snapshots/{snapshot}", content)
        self.post(f"/v1/runs/{run}/result?exit=0", json.dumps({"message_type": "summary", "snapshot_id": snapshot}))
        return self
