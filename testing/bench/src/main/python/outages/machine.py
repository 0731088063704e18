"""A machine made of namespaces, with a Docker Engine and optionally swarmd."""
import os
import re
import signal
import subprocess
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[6]


def run(*command, **options):
    done = subprocess.run([str(word) for word in command], capture_output=True, timeout=120, check=False, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(done.args)}: {done.stderr.decode().strip()}")
    return done.stdout.decode().strip()


def wait_for(what, condition, seconds=180, interval=0.5):
    """Returns the condition's first true value. A failed command counts as false."""
    deadline, last = time.monotonic() + seconds, ""
    while time.monotonic() < deadline:
        try:
            if value := condition():
                return value
        except RuntimeError as failure:
            last = f": {failure}"
        time.sleep(interval)
    raise TimeoutError(f"waited {seconds} s for {what}{last}")


class Machine:
    def __init__(self, name, address, directory, swarmd):
        self.name, self.address, self.directory, self.swarmd = name, address, directory / name, swarmd
        self.directory.mkdir(parents=True)
        self._process = None

    def power_on(self):
        if self._process is None:
            self._process = subprocess.Popen(
                [ROOT / "testing/bench/machine", self.name, self.address, self.directory, self.swarmd or ""],
                stdin=subprocess.PIPE, stderr=subprocess.DEVNULL)

    def power_off(self):
        if self._process is not None:
            # Without the link, nobody hears the kernel close the connections.
            run("ip", "link", "delete", self.name)
            os.kill(self._init(), signal.SIGKILL)
            self._process.wait()
            self._process = None

    def set_cable(self, connected):
        run("ip", "link", "set", self.name, *(("master", "bridge0") if connected else ("nomaster",)))

    def _init(self):
        pid = self._process.pid
        return int(Path(f"/proc/{pid}/task/{pid}/children").read_text())

    def shell(self, script):
        return run("nsenter", "--all", "--target", self._init(), "sh", "-ec", script)

    def drop_incoming(self, match):
        self.shell(f"nft 'table inet fault {{ chain in {{ type filter hook prerouting priority -400; "
                   f"iifname eth0 {match} drop; }}; }}'")

    def drop_nothing(self):
        self.shell("nft 'add table inet fault; delete table inet fault'")

    def restart_engine(self):
        self.shell(f"""pid=$(cat /run/docker.pid); kill $pid; while kill -0 $pid; do sleep 0.1; done; cd {self.directory}
            dockerd --data-root $PWD/engine -H unix://$PWD/engine.sock >> engine.log 2>&1 &""")

    def engine(self, *arguments, **options):
        return run("docker", "-H", f"unix://{self.directory}/engine.sock", *arguments, **options)

    def docker(self, *arguments):
        """Calls the API of the swarm."""
        return run("docker", "-H", f"unix://{self.directory}/{'api' if self.swarmd else 'engine'}.sock", *arguments)

    def broken_paths(self):
        """How often this node has judged a path to be broken."""
        return len(re.findall("probes to node .* fail:", (self.directory / "swarmd.log").read_text())) if self.swarmd else 0

    def containers(self, service):
        return self.engine("ps", "-q", "--filter", f"label=com.docker.swarm.service.name={service}").split()
