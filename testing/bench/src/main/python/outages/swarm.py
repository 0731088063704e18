"""Three machines that each run one task of `web`, which calls `back` by name, and one of `back`."""
import io
import json
import tarfile
import time
from pathlib import Path

import client
from machine import Machine, run, wait_for

BACK, WEB = SERVICES = ("shop_back", "shop_web")
START_SECONDS = 5
ROUTE = f"{client.HOST}:80 plain"
HEALTH_CHECK = ("--health-cmd", "bash -c ': < /dev/tcp/127.0.0.1/80'", "--health-interval", "5s")


def image():
    """Has only the application. Tasks mount Python from the host."""
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as files:
        files.add(Path(__file__).with_name("app.py"), "app.py")
        for name in ("bin", "lib", "lib64"):
            link = tarfile.TarInfo(name)
            link.type, link.linkname = tarfile.SYMTYPE, f"usr/{name}"
            files.addfile(link)
    return archive.getvalue()


class Swarm:
    def __init__(self, directory, swarmd, starts_slowly):
        """Without the path of swarmd, the machines run Docker's swarm mode. Tasks that start slowly have no health check."""
        self.starts_slowly = starts_slowly
        self.machines = [Machine(f"n{number}", f"10.77.0.{10 + number}", directory, swarmd) for number in (1, 2, 3)]
        self.ports = {"port": 8080, "route": 80} if swarmd else {"port": 8080}
        self.first = self.machines[0]
        self.docker = self.first.docker

    def create(self, managers):
        self._boot()
        for machine in self.machines:
            machine.engine("import", "-", "app", input=image())
        self.docker("swarm", "init", "--advertise-addr", self.first.address)
        token = self.docker("swarm", "join-token", "-q", "manager" if managers > 1 else "worker")
        for machine in self.machines[1:]:
            machine.docker("swarm", "join", "--advertise-addr", machine.address, "--token", token, f"{self.first.address}:2377")
        self._await_nodes()
        self.docker("network", "create", "-d", "overlay", "shop")
        if self.first.swarmd:
            if self.starts_slowly:
                self._deploy_stack()
            else:
                self._create_service(BACK, [], [])
                self._create_service(WEB, ["-p", "8080:80", "--label", f"swarmd.route={ROUTE}"], [BACK])
            wait_for("the proxy service", lambda: self.docker(
                "service", "update", "-d", "--constraint-rm", "node.role==manager", "swarmd-door"))
        else:
            # Docker's virtual IPs and routing mesh need IPVS, which not every kernel has.
            self._create_service(BACK, ["--endpoint-mode", "dnsrr"], [])
            self._create_service(WEB, ["--endpoint-mode", "dnsrr", "-p", "mode=host,published=8080,target=80"], [BACK])

    def _create_service(self, name, options, arguments):
        start = ("--env", f"LISTEN_AFTER={START_SECONDS}") if self.starts_slowly else HEALTH_CHECK
        self.docker("service", "create", "-d", "--no-resolve-image", "--name", name, "--replicas", 3, "--network", "shop",
                    "--mount", "type=bind,src=/usr,dst=/usr,readonly", *start, *options,
                    "app", "/usr/bin/python3", "/app.py", *arguments)

    def _deploy_stack(self):
        """Only the services of a stack from swarmctl are verified."""
        def service(*arguments):
            return {"image": "app", "command": ["/usr/bin/python3", "/app.py", *arguments], "volumes": ["/usr:/usr:ro"],
                    "environment": [f"LISTEN_AFTER={START_SECONDS}"], "deploy": {"replicas": 3}}
        web = service(BACK) | {"ports": ["8080:80"], "deploy": {"replicas": 3, "labels": {"swarmd.route": ROUTE}}}
        project = {"services": {"back": service(), "web": web}, "networks": {"default": {"name": "shop", "external": True}}}
        run(self.first.swarmd.with_name("swarmctl"), "-s", self.first.directory / "control.sock", "stack", "deploy", "--wait",
            "--resolve-image", "never", "-c", "-", "shop", input=json.dumps(project).encode())

    def _boot(self):
        for machine in self.machines:
            machine.power_on()
        for machine in self.machines:
            wait_for(f"the API of {machine.name}", lambda: machine.docker("version"))

    def _await_nodes(self):
        def ready():
            states = self.docker("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}")
            return states.count("Ready") == 3 and "Unreachable" not in states
        wait_for("the nodes", ready)

    def repair(self):
        """Ends all faults, spreads the tasks again, and waits until every machine answers."""
        self._boot()
        for machine in self.machines:
            machine.set_cable(True)
            machine.drop_nothing()
        self._await_nodes()
        for service in SERVICES:
            wait_for(f"one task of {service} on each node", lambda: self._spread(service))
            wait_for(f"healthy tasks of {service}", lambda: self._tasks(service, "{{.CurrentState}}").count("Running") == 3)
        if self.starts_slowly:
            # Responses do not show that every task listens, as swarmd avoids those that do not.
            time.sleep(2 * START_SECONDS)
        wait_for("answers", lambda: not any(client.request(machine.address, port).error
                                            for machine in self.machines * 10 for port in self.ports.values()))

    def _spread(self, service):
        nodes = self._tasks(service, "{{.Node}}")
        if len(set(nodes)) < len(nodes):
            self.docker("service", "scale", "-d", f"{service}=1")
            wait_for("one task", lambda: len(self._tasks(service, "{{.ID}}")) == 1)
            wait_for("three replicas", lambda: self.docker("service", "scale", "-d", f"{service}=3"))
        return len(set(nodes)) == 3 and all(len(machine.containers(service)) == 1 for machine in self.machines)

    def _tasks(self, service, template):
        return self.docker("service", "ps", "--filter", "desired-state=running", "--format", template, service).split()

    def leader_first(self):
        roles = self.docker("node", "ls", "--format", "{{.Hostname}}={{.ManagerStatus}}").split()
        return sorted(self.machines, key=lambda machine: f"{machine.name}=Leader" not in roles)

    def close(self):
        for machine in self.machines:
            machine.power_off()


def processes(machines):
    """The running containers with their start times, as the Engines report them."""
    found = set()
    for machine in machines:
        if ids := [one for service in SERVICES for one in machine.containers(service)]:
            found.update(machine.engine("inspect", "--format", "{{.Id}}@{{.State.StartedAt}}", *ids).split())
    return found
