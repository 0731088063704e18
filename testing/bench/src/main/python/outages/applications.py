"""Measures good and bad deploys of real applications, on one machine."""
import contextlib
import os
import re
import subprocess
import sys
import time

import client
from cases import CASES, SERIES, SERIES_SETUP
from machine import ROOT, wait_for
from stack import SOURCES, Stack

COLUMNS = ("The new version", "Orchestrator", "Failed requests: port", "Route", "Exit code", "Version that serves", "Verdict")
MAKE = SOURCES / "images/make"
ROOT_FILE_SYSTEM = ROOT / "target/applications/root.tar"
# How long clients continue after the command has returned.
AFTER_SECONDS = 10


def build_root():
    """Needs a package mirror, but only the first time."""
    if subprocess.run([MAKE, "root", ROOT_FILE_SYSTEM], stdout=sys.stderr, check=False).returncode != 0:
        raise RuntimeError("cannot build the root file system of the applications")


class Applications:
    def __init__(self, server, count):
        self.server, self.count = server, count
        self.stack = None
        if server.run(900, MAKE, "build", ROOT_FILE_SYSTEM).code != 0:
            raise RuntimeError("cannot build the images of the applications; see --logs")

    def measure(self, name):
        """Returns the cells of a table row, or None if this orchestrator does not have the case."""
        if name == SERIES:
            text, setup = f"Django behind nginx: {self.count} good ones on saturated cores, with a page that fails", SERIES_SETUP
        else:
            text, setup = CASES[name].text, CASES[name].setup
        if not setup.has_port and self.server.side != "swarmd":
            return None
        if not self._prepare(setup):
            return [text, self.server.side, "the first version does not respond", "", "", "none", ""]
        clients = {way: client.Client([self.server.address], port) for way, port in self.stack.ports.items()}
        time.sleep(2)
        code, verdict = self._deploy_series() if name == SERIES else self._deploy(CASES[name])
        time.sleep(AFTER_SECONDS)
        for one in clients.values():
            one.stop()
        failures = [client.summary(clients[way].requests()) if way in clients else "" for way in ("port", "route")]
        return [text, self.server.side, *failures, code, self.stack.release(), verdict]

    def _prepare(self, setup):
        if self.stack and self.stack.setup == setup:
            return self.stack.reset()
        if self.stack:
            self.stack.remove()
        self.stack = Stack(self.server, setup)
        return self.stack.install()

    def _deploy(self, case):
        result = self.stack.deploy("new", case.variables)
        blamed = re.search(r"^Error: .*?the new version of service \w+?_(\w+)", result.output, re.MULTILINE)
        return result.cell(), f"blames `{blamed[1]}`" if blamed else ""

    def _deploy_series(self):
        began, failed, states = time.monotonic(), 0, {}
        broken = client.Client([self.server.address], self.stack.ports.get("route", self.stack.ports["port"]), path="/broken")
        with saturated_cores():
            for number in range(1, self.count + 1):
                if self.stack.deploy(str(number), wait=False).code != 0 or not self.stack.serves_soon(str(number)):
                    failed += 1
                # The history has only the last 20 revisions.
                if number % 10 == 0:
                    states.update(self._revisions())
            wait_for("the end of the watch", lambda: "watching" not in self._revisions().values(), seconds=400, interval=5)
        broken.stop()
        states.update(self._revisions())
        undone = sum(state != "succeeded" for state in states.values())
        return (f"{failed} of {self.count} failed, after {time.monotonic() - began:.0f} s",
                f"{undone} rejected or restored" if states else "")

    def _revisions(self):
        """The state of each revision by its number. Only swarmd has revisions."""
        if self.server.side != "swarmd":
            return {}
        history = self.server.swarmctl("stack", "history", "--format", "{{.Revision}} {{.State}}", self.stack.setup.stack)
        if history.code != 0:
            raise RuntimeError(f"stack history: {history.output}")
        return dict(line.split(" ", 1) for line in history.output.splitlines())


@contextlib.contextmanager
def saturated_cores():
    """Two busy processes for each core. Linux may divide CPU time among sessions, so each has its own, as a container does."""
    busy = [subprocess.Popen(["sh", "-c", "while :; do :; done"], start_new_session=True) for _ in range(2 * os.cpu_count())]
    try:
        yield
    finally:
        for process in busy:
            process.kill()
            process.wait()
