"""Deploys good and bad versions of a Compose file without `deploy:` and health check, on one machine."""
import json
import os
import subprocess
import time
from typing import NamedTuple

import client
from machine import Machine, wait_for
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
    def __init__(self, side, directory, checkout):
        self.side, self.checkout = side, checkout
        self.machine = Machine("n1", "10.77.0.11", directory, checkout / "bin/swarmd" if side == "swarmd" else None)
        self.ports = {"port": 8080, "route": 80} if side == "swarmd" else {"port": 8080}
        self.file = directory / "compose.yaml"

    def create(self):
        self.machine.power_on()
        wait_for("the API", lambda: self.machine.docker("version"))
        self.machine.engine("import", "-", "app", input=image())
        if self.side != "compose":
            self.machine.docker("swarm", "init", "--advertise-addr", self.machine.address)

    def measure(self, name):
        """Returns the cells of a table row. Each row has a stack of its own."""
        version, address = VERSIONS[name], self.machine.address
        if self._deploy(name, FIRST) != 0:
            raise RuntimeError(f"the first deploy of {name} failed; see --logs")
        wait_for("answers", lambda: not any(client.request(address, port).error for port in self.ports.values()))
        delay = SLOW_SECONDS if version.slow_requests else 0
        clients = {way: client.Client([address], port, delay) for way, port in self.ports.items()}
        time.sleep(2)
        began = time.monotonic()
        code = self._deploy(name, version)
        took = time.monotonic() - began
        time.sleep(version.seconds)
        for one in clients.values():
            one.stop()
        failures = [client.summary(clients[way].requests()) if way in clients else "" for way in ("port", "route")]
        last = client.request(address, self.ports["port"])
        self._remove(name)
        return [*failures, f"{code}, after {took:.0f} s", "none" if last.error else last.body.decode()]

    def _services(self, version):
        common = {"image": "app", "volumes": ["/usr:/usr:ro"]}
        web = {**common, "command": ["/usr/bin/python3", "/app.py"], "restart": "always", "ports": ["8080:80"],
               "environment": {"VERSION": "new", **version.environment}}
        if self.side == "swarmd":
            web["x-route"] = f"{client.HOST} plain"
        elif self.side == "docker":
            # Docker's routing mesh needs IPVS, which not every kernel has.
            web["ports"] = [{"mode": "host", "published": 8080, "target": 80}]
        if not version.migration_fails:
            return {"web": web}
        # `docker stack deploy` rejects conditions.
        if self.side != "docker":
            web["depends_on"] = {"migrate": {"condition": "service_completed_successfully"}}
        return {"web": web, "migrate": {**common, "command": ["/usr/bin/false"], "restart": "no"}}

    def _deploy(self, stack, version):
        self.file.write_text(json.dumps({"version": "3.8", "services": self._services(version)}))
        if self.side == "compose":
            return self._compose(stack, "up", "--wait")
        if self.side == "docker":
            # It waits forever for a service that keeps failing.
            return self._run(60, "docker", "stack", "deploy", "--detach=false", "--resolve-image=never", "-c", self.file, stack)
        return self._run(300, self.checkout / "bin/swarmctl", "-s", self.machine.directory / "control.sock", "stack", "deploy",
                         "--wait", "-c", self.file, stack)

    def _remove(self, stack):
        if self.side == "compose":
            self._compose(stack, "down")
        else:
            self.machine.docker("service", "rm", *[name for name in self._service_names() if name.startswith(f"{stack}_")])
        wait_for("the removal", lambda: not self.machine.engine("ps", "-q", "--filter", "ancestor=app"))

    def _service_names(self):
        return self.machine.docker("service", "ls", "--format", "{{.Name}}").split()

    def _compose(self, stack, *arguments):
        return self._run(120, "docker-compose", "-f", self.file, "-p", stack, *arguments)

    def _run(self, seconds, *command):
        """Returns the exit code."""
        environment = {**os.environ, "DOCKER_HOST": f"unix://{self.machine.directory}/engine.sock"}
        with open(self.machine.directory / "deploys.log", "ab") as log:
            try:
                return subprocess.run(command, env=environment, stdout=log, stderr=log, timeout=seconds, check=False).returncode
            except subprocess.TimeoutExpired:
                return "none"
