"""Deploys good and bad versions of a Compose file without `deploy:` and health check, on one machine."""
import json
import time
from typing import NamedTuple

import client
from machine import wait_for
from server import PORT
from swarm import image

SLOW_SECONDS = 20


class Version(NamedTuple):
    text: str
    # Variables for app.py.
    environment: dict
    # How long clients continue after the command has returned.
    seconds: int = 10
    slow_requests: bool = False
    migration_fails: bool = False


FIRST = Version("is unchanged", {"VERSION": "old"}, seconds=4)
VERSIONS = {
    "good": Version("is good", {}),
    "slow-start": Version("needs 5 s to listen", {"LISTEN_AFTER": 5}, seconds=15),
    "slow-requests": Version("is good, with 20 s requests in flight", {}, slow_requests=True),
    "exit": Version("crashes at once", {"CRASH_AFTER": 0}),
    "early-exit": Version("crashes after 3 s", {"CRASH_AFTER": 3}),
    "wrong-port": Version("uses the wrong port", {"PORT": 81}),
    "errors": Version("answers 500", {"STATUS": 500}),
    "migration": Version("has a migration that fails", {}, migration_fails=True),
    "late-exit": Version("crashes after 20 s", {"CRASH_AFTER": 20}, seconds=35),
    "unchanged": FIRST,
}


class Site:
    COLUMNS = ("The new version", "Orchestrator", "Failed requests: port", "Route", "Exit code", "Version that serves")

    def __init__(self, server):
        self.server, self.side = server, server.side
        self.ports = {"port": PORT, "route": 80} if self.side == "swarmd" else {"port": PORT}
        self.file = server.directory / "compose.yaml"
        server.machine.engine("import", "-", "app", input=image())

    def measure(self, name):
        """Returns the cells of a table row. Each row has a stack of its own."""
        version, address = VERSIONS[name], self.server.address
        if self._deploy(name, FIRST).code != 0:
            raise RuntimeError(f"the first deploy of {name} failed; see --logs")
        wait_for("answers", lambda: not any(client.request(address, port).error for port in self.ports.values()))
        delay = SLOW_SECONDS if version.slow_requests else 0
        clients = {way: client.Client([address], port, delay) for way, port in self.ports.items()}
        time.sleep(2)
        result = self._deploy(name, version)
        time.sleep(version.seconds)
        for one in clients.values():
            one.stop()
        failures = [client.summary(clients[way].requests()) if way in clients else "" for way in ("port", "route")]
        last = client.request(address, self.ports["port"])
        self.server.remove(name)
        return [version.text, self.side, *failures, result.cell(), "none" if last.error else last.body.decode()]

    def _services(self, version):
        common = {"image": "app", "volumes": ["/usr:/usr:ro"]}
        web = {**common, "command": ["/usr/bin/python3", "/app.py"], "restart": "always", "ports": [f"{PORT}:80"],
               "environment": {"VERSION": "new", **version.environment}}
        if self.side == "swarmd":
            web["x-route"] = f"{client.HOST} plain"
        elif self.side == "docker":
            # Docker's routing mesh needs IPVS, which not every kernel has.
            web["ports"] = [{"mode": "host", "published": PORT, "target": 80}]
        if not version.migration_fails:
            return {"web": web}
        # `docker stack deploy` rejects conditions.
        if self.side != "docker":
            web["depends_on"] = {"migrate": {"condition": "service_completed_successfully"}}
        return {"web": web, "migrate": {**common, "command": ["/usr/bin/false"], "restart": "no"}}

    def _deploy(self, stack, version):
        self.file.write_text(json.dumps({"version": "3.8", "services": self._services(version)}))
        return self.server.deploy(stack, [self.file])
