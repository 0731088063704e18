"""The faults. Each action gets the machines, the leader first, and may return a remark."""
import os
import subprocess
import time
from typing import Callable, NamedTuple

from machine import wait_for
from swarm import BACK


class Fault(NamedTuple):
    text: str
    managers: int
    # The positions of the machines that clients call, and whose tasks are watched.
    survivors: tuple
    # How long clients go on after the action.
    seconds: int
    action: Callable


def power_off(*positions):
    def action(machines):
        for position in positions:
            machines[position].power_off()
    return action


def block_vxlan(machines):
    for one, other in ((1, 2), (2, 1)):
        machines[one].drop_incoming(f"ip saddr {machines[other].address} udp dport 4789")


def disconnect_manager(machines):
    machines[0].set_cable(False)
    time.sleep(20)


def crash_task(machines):
    worker = machines[1]
    pid = worker.engine("inspect", "--format", "{{.State.Pid}}", *worker.containers(BACK))
    worker.shell(f"kill -KILL {pid}")
    crashed = time.monotonic()
    wait_for("the container's exit", lambda: not worker.containers(BACK), interval=0.1)
    try:
        wait_for("the restart", lambda: worker.containers(BACK), seconds=20, interval=0.2)
    except TimeoutError:
        return "stays down"
    return f"back after {time.monotonic() - crashed:.1f} s"


def saturate(seconds):
    def action(_):
        loop = ["timeout", str(seconds), "sh", "-c", "while :; do :; done"]
        for process in [subprocess.Popen(loop) for _ in range(2 * os.cpu_count())]:
            process.wait()
    return action


def lose_packets(machines):
    # Only between nodes: a lost packet of the client says nothing about them.
    peers = ", ".join(machine.address for machine in machines)
    for machine in machines:
        machine.drop_incoming(f"ip saddr {{ {peers} }} numgen random mod 100 < 2")


# These run before the clients start.
PREPARATIONS = {"return": disconnect_manager, "crash": disconnect_manager}


def all_faults(long_seconds):
    return {
        "vxlan": Fault("VXLAN is blocked between two nodes", 3, (0, 1, 2), 20, block_vxlan),
        "engine": Fault("an Engine restarts", 3, (0, 1), 20, lambda machines: machines[2].restart_engine()),
        "follower": Fault("a follower's machine is lost", 3, (0, 1), 30, power_off(2)),
        "leader": Fault("the leader's machine is lost", 3, (1, 2), 30, power_off(0)),
        "quorum": Fault("two of three managers are lost", 3, (2,), 30, power_off(0, 1)),
        "load": Fault("all cores are saturated", 3, (0, 1, 2), 5, saturate(long_seconds)),
        "loss": Fault("2% of the packets between nodes are lost", 3, (0, 1, 2), long_seconds, lose_packets),
        "return": Fault("the only manager returns after 20 s", 1, (1, 2), 25, lambda machines: machines[0].set_cable(True)),
        "crash": Fault("a task crashes without managers", 1, (1, 2), 5, crash_task),
        "manager": Fault("the only manager's machine is lost", 1, (1, 2), 30, power_off(0)),
    }
