"""Measures what clients see during failures and deploys, with swarmd and with Docker. Needs root and a build of swarmd."""
import argparse
import os
import shutil
import signal
import sys
import time
from pathlib import Path

import client
from deploys import VERSIONS, Site
from faults import PREPARATIONS, all_faults
from machine import ROOT
from swarm import Swarm, processes


def parse_options():
    names = list(all_faults(0))
    parser = argparse.ArgumentParser(prog="outages", description=__doc__)
    parser.add_argument("faults", nargs="*", metavar="FAULT", help=f"{', '.join(names)} (default: all but load and loss)")
    parser.add_argument("--deploys", nargs="*", choices=list(VERSIONS), metavar="VERSION",
                        help=f"measure deploys instead of faults: {', '.join(VERSIONS)} (default: all)")
    parser.add_argument("--minutes", type=int, default=10, help="duration of load and loss (default: 10)")
    parser.add_argument("--only", choices=("swarmd", "docker", "compose"), help="measure one side")
    parser.add_argument("--engine", type=Path, metavar="DIR", help="use the Docker Engine whose packages are unpacked in DIR")
    parser.add_argument("--swarmd", type=Path, metavar="DIR", default=ROOT, help="use another built checkout")
    parser.add_argument("--logs", type=Path, metavar="DIR", help="save the daemons' logs there, and print each failed request")
    parser.add_argument("--keep", type=int, choices=(1, 3), metavar="MANAGERS", help="only start a swarm, until interrupted")
    options = parser.parse_args()
    for name in set(options.faults) - set(names):
        parser.error(f"FAULT: {name} is not one of {', '.join(names)}")
    if options.deploys is None and options.only == "compose":
        parser.error("--only compose needs --deploys")
    if options.deploys is not None and options.only in (None, "compose") and not shutil.which("docker-compose"):
        parser.error("docker-compose is missing: install it, or choose a side with --only")
    options.faults = options.faults or [name for name in names if name not in ("load", "loss")]
    return options


def measure(swarm, name, fault, verbose):
    """Returns the cells of a table row."""
    swarm.repair()
    machines = swarm.leader_first()
    survivors = [machines[position] for position in fault.survivors]
    before = processes(survivors)
    verdicts = sum(machine.broken_paths() for machine in survivors)
    if name in PREPARATIONS:
        PREPARATIONS[name](machines)
    clients = {way: client.Client([machine.address for machine in survivors], port) for way, port in swarm.ports.items()}
    time.sleep(2)
    began = time.monotonic()
    remark = fault.action(machines)
    time.sleep(fault.seconds)
    for one in clients.values():
        one.stop()
    for way, one in clients.items():
        for request in one.requests():
            if verbose and request.error:
                print(f"{name}: {request.sent - began:.1f} s, {way} of {request.address}: {request.error}", file=sys.stderr)
    failures = [client.summary(clients[way].requests()) if way in clients else "" for way in ("port", "route")]
    verdicts = sum(machine.broken_paths() for machine in survivors) - verdicts
    tasks = remark or f"{len(before - processes(survivors))} of {len(before)}"
    return [*failures, tasks, str(verdicts) if swarm.first.swarmd else ""]


def measure_side(side, managers, options):
    faults = all_faults(options.minutes * 60)
    names = [name for name in options.faults if faults[name].managers == managers]
    if not names and not options.keep:
        return
    directory = Path(os.environ["OUTAGES_DIR"], f"{side}{managers}")
    swarm = Swarm(directory, options.swarmd.resolve() / "bin/swarmd" if side == "swarmd" else None)
    try:
        swarm.create(managers)
        if options.keep:
            swarm.repair()
            print(f"Ready. Sockets and logs are in {directory}. Enter a machine with 'nsenter --all --target DOCKERD_PID'.")
            signal.pause()
        for name in names:
            print("|", " | ".join([faults[name].text, side, *measure(swarm, name, faults[name], options.logs)]), "|")
    finally:
        save_logs(directory, options)
        swarm.close()


def measure_deploys(options):
    print("| The new version | Orchestrator | Failed requests: port | Route | Exit code | Version that serves | Load |")
    print("|---" * 7 + "|")
    for side in [options.only] if options.only else ("swarmd", "docker", "compose"):
        directory = Path(os.environ["OUTAGES_DIR"], side)
        site = Site(side, directory, options.swarmd.resolve())
        try:
            site.create()
            for name in options.deploys or VERSIONS:
                print("|", " | ".join([VERSIONS[name].text, side, *site.measure(name), f"{os.getloadavg()[0]:.0f}"]), "|")
        finally:
            save_logs(directory, options)
            site.machine.power_off()


def save_logs(directory, options):
    if options.logs:
        options.logs.mkdir(parents=True, exist_ok=True)
        for log in directory.glob("*/*.log"):
            shutil.copy(log, options.logs / f"{directory.name}-{log.parent.name}-{log.name}")


def main():
    options = parse_options()
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]
    if options.engine:
        engine = options.engine.resolve()
        os.environ["PATH"] = f"{engine}/usr/sbin:{engine}/usr/bin:{os.environ['PATH']}"
    if options.deploys is not None:
        measure_deploys(options)
        return
    print("| Fault | Orchestrator | Failed requests: port | Route | Tasks stopped on surviving nodes | Paths judged broken |")
    print("|---" * 6 + "|")
    for side in [options.only] if options.only else ("swarmd", "docker"):
        for managers in [options.keep] if options.keep else (3, 1):
            measure_side(side, managers, options)


try:
    main()
except (RuntimeError, TimeoutError) as failure:
    sys.exit(f"outages: {failure}")
