"""One machine that gets Compose files from swarmctl, `docker stack deploy` or Docker Compose."""
import os
import subprocess
import time
from typing import NamedTuple

from machine import Machine, wait_for

PORT = 8080


class Result(NamedTuple):
    # "none" if the command did not return in time.
    code: object
    seconds: float
    output: str

    def cell(self):
        return f"{self.code}, after {self.seconds:.0f} s"


class Server:
    def __init__(self, side, directory, checkout):
        self.side, self.directory, self.checkout = side, directory, checkout
        self.machine = Machine("n1", "10.77.0.11", directory, checkout / "bin/swarmd" if side == "swarmd" else None)
        self.address = self.machine.address

    def create(self):
        self.machine.power_on()
        wait_for("the API", lambda: self.machine.docker("version"))
        if self.side != "compose":
            self.machine.docker("swarm", "init", "--advertise-addr", self.address)

    def deploy(self, stack, files, variables=None, wait=True):
        """Only `docker stack deploy` can do without waiting, which takes it 5 s for each service, changed or not."""
        if self.side == "compose":
            return self.run(120, "docker-compose", *flags("-f", files), "-p", stack, "up", "--wait", variables=variables)
        if self.side == "docker":
            # It waits forever for a service that keeps failing.
            return self.run(60, "docker", "stack", "deploy", f"--detach={str(not wait).lower()}", "--resolve-image=never",
                            *flags("-c", files), stack, variables=variables)
        return self.swarmctl("stack", "deploy", "--wait", *flags("-c", files), stack, variables=variables)

    def swarmctl(self, *arguments, variables=None):
        return self.run(300, self.checkout / "bin/swarmctl", "-s", self.machine.directory / "control.sock", *arguments,
                        variables=variables)

    def remove(self, stack):
        if self.side == "compose":
            self.run(120, "docker-compose", "-p", stack, "down")
        else:
            names = self.machine.docker("service", "ls", "--format", "{{.Name}}").split()
            self.machine.docker("service", "rm", *[name for name in names if name.startswith(f"{stack}_")])
        wait_for("the removal", lambda: not self.machine.engine("ps", "-q", "--filter", f"name={stack}[_-]"))

    def run(self, seconds, *command, variables=None):
        """Runs a client of the Engine or of swarmd, and logs its output."""
        environment = {**os.environ, **(variables or {}), "DOCKER_HOST": f"unix://{self.machine.directory}/engine.sock"}
        began = time.monotonic()
        with open(self.machine.directory / "deploys.log", "a+b") as log:
            start = log.tell()
            try:
                code = subprocess.run(command, env=environment, stdout=log, stderr=log, timeout=seconds, check=False).returncode
            except subprocess.TimeoutExpired:
                code = "none"
            log.seek(start)
            return Result(code, time.monotonic() - began, log.read().decode(errors="replace"))


def flags(flag, values):
    return [word for value in values for word in (flag, value)]
