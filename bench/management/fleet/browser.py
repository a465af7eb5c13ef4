"""Times the fleet page in Chromium, through its DevTools pipe."""

import json
import subprocess
import time
from pathlib import Path
from typing import Any

from node import ADDRESS, CONSOLE_PORT

ORIGIN = f"https://{ADDRESS}:{CONSOLE_PORT}"
HELPERS = """
    window.rowsPainted = async () => {
      while (!document.querySelector('td a[href="/fleet/m0000"]')) {
        if (performance.now() > 120000) throw new Error(document.body.innerText);
        await new Promise(requestAnimationFrame);
      }
      await new Promise((done) => setTimeout(done));
      return performance.now();
    };
    window.openFleet = async () => {
      const start = performance.now();
      history.pushState(null, '', '/fleet');
      dispatchEvent(new PopStateEvent('popstate'));
      return (await rowsPainted()) - start;
    };
"""


class Browser:
    def __init__(self, profile: Path, cookie: str) -> None:
        options = "--headless --no-sandbox --disable-gpu --no-proxy-server --disable-background-networking"
        options += " --ignore-certificate-errors --window-size=1280,800 --remote-debugging-pipe"
        program = "chromium-headless-shell"
        self.process = subprocess.Popen(
            ["sh", "-c", f'exec "$@" {options} 3<&0 4>&1 >/dev/null 2>&1', "sh", program, f"--user-data-dir={profile}"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        self.session: dict[str, str] = {}
        target = self.call("Target.createTarget", url="about:blank")
        self.session = self.call("Target.attachToTarget", flatten=True, **target)
        name, value = cookie.split("=", 1)
        self.call("Network.setCookie", url=ORIGIN, name=name, value=value, secure=True, path="/")
        self.call("Page.enable")
        self.call("Page.addScriptToEvaluateOnNewDocument", source=HELPERS)

    def load_ms(self) -> float:
        """Loads the whole console at the fleet page."""
        self.call("Page.navigate", url=f"{ORIGIN}/fleet")
        return self.evaluate("rowsPainted()")

    def open_ms(self) -> float:
        """Opens the fleet page in a console that has not shown it yet."""
        self.call("Page.navigate", url=f"{ORIGIN}/jobs")
        time.sleep(1.5)
        return self.evaluate("openFleet()")

    def evaluate(self, expression: str) -> float:
        result = self.call("Runtime.evaluate", expression=expression, awaitPromise=True)["result"]
        if result["type"] != "number":
            raise RuntimeError(f"{expression}: {result}")
        return result["value"]

    def call(self, method: str, **parameters: object) -> Any:
        request = {"id": 1, "method": method, "params": parameters} | self.session
        self.process.stdin.write(json.dumps(request).encode() + b"\0")
        self.process.stdin.flush()
        while True:
            message = json.loads(b"".join(iter(lambda: self.process.stdout.read(1) or b"\0", b"\0")))
            if "error" in message:
                raise RuntimeError(f"{method}: {message['error']}")
            if "id" in message:
                return message["result"]

    def close(self) -> None:
        self.process.communicate(timeout=30)
