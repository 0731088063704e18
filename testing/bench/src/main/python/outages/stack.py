"""One application of testing/applications on a server."""
import json
import re
import shutil
import urllib.request

import client
from machine import ROOT, wait_for
from server import PORT

SOURCES = ROOT / "testing/applications"
FIRST_RELEASE = "old"
WORDPRESS_FORM = b"weblog_title=Blog&user_name=admin&admin_email=admin@blog.test&admin_password=a&admin_password2=a&pw_weak=on"


class Stack:
    def __init__(self, server, setup):
        self.server, self.setup = server, setup
        self.ports = {}
        if setup.has_port:
            self.ports["port"] = PORT
        if setup.has_route and server.side == "swarmd":
            self.ports["route"] = 80
        directory = server.directory / setup.stack
        shutil.copytree(SOURCES, directory, dirs_exist_ok=True)
        if server.side != "swarmd":
            for file in directory.glob("*/nginx.conf"):
                file.write_text(resolve_each_second(file.read_text()))
        override = directory / "override.yaml"
        override.write_text(json.dumps({"services": self._overrides()}).replace('"RESET"', "!reset []"))
        self.files = [directory / setup.file, override]

    def _overrides(self):
        setup = self.setup
        services = {name: {"deploy": {}} for name in setup.services}
        if setup.starts_first:
            services[setup.starts_first]["deploy"]["update_config"] = {"order": "start-first"}
        if "route" in self.ports:
            services[setup.front]["x-route"] = f"{client.HOST}:{setup.port} plain"
        if not setup.has_port:
            services[setup.front]["ports"] = "RESET"
        if self.server.side == "docker":
            # Docker's virtual IPs and routing mesh need IPVS, which not every kernel has.
            services[setup.front]["ports"] = [{"mode": "host", "published": PORT, "target": setup.port}]
            for service in services.values():
                service["deploy"]["endpoint_mode"] = "dnsrr"
        return services

    def deploy(self, release, variables=None, wait=True):
        variables = {"RELEASE": release, "ALLOWED_HOSTS": client.HOST, "HTTP_PORT": str(PORT), **(variables or {})}
        return self.server.deploy(self.setup.stack, self.files, variables, wait)

    def install(self):
        """Returns whether clients reach the application."""
        self._deploy_first()
        if self.setup.file.startswith("wordpress"):
            wait_for("the installer", lambda: not self._request("/wp-admin/install.php").error)
            self._install_wordpress()
        return self.serves_soon(FIRST_RELEASE)

    def reset(self):
        """Returns to the first release, unless the orchestrator has done that."""
        if self.release() != FIRST_RELEASE:
            self._deploy_first()
        return self.serves_soon(FIRST_RELEASE)

    def _deploy_first(self):
        if self.deploy(FIRST_RELEASE, wait=False).code != 0:
            raise RuntimeError(f"the first deploy of {self.setup.stack} failed; see --logs")

    def _install_wordpress(self):
        url = f"http://{self.server.address}:{PORT}/wp-admin/install.php?step=2"
        with urllib.request.urlopen(urllib.request.Request(url, WORDPRESS_FORM, {"Host": client.HOST}), timeout=120) as page:
            page.read()

    def _request(self, path):
        return client.request(self.server.address, next(iter(self.ports.values())), path=path)

    def release(self):
        """The release that serves the home page on the port and the route."""
        responses = [client.request(self.server.address, port) for port in self.ports.values()]
        releases = {"none" if response.error else response.release for response in responses}
        return " and ".join(sorted(releases))

    def serves_soon(self, release):
        try:
            return wait_for(release, lambda: self.release() == release, seconds=90)
        except TimeoutError:
            return False

    def remove(self):
        self.server.remove(self.setup.stack)


def resolve_each_second(configuration):
    """nginx resolves a literal name only once. Without a virtual IP, it would keep the address of the old container."""
    return re.sub(r"(proxy_pass http://|fastcgi_pass )(\w+)", r"resolver 127.0.0.11 valid=1s; set $service \2; \1$service",
                  configuration)
