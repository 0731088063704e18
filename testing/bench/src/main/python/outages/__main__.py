"""Measures what clients see during failures and deploys, with swarmd and with Docker. Needs root and a build of swarmd."""
import argparse
import os
import shutil
import signal
import sys
import time
from pathlib import Path

import applications
import client
from cases import CASES, SERIES
from deploys import VERSIONS, Site
from faults import PREPARATIONS, all_faults
from machine import ROOT
from server import Server
from swarm import Swarm, processes

DEPLOYS = [*VERSIONS, *CASES, SERIES]
DEPLOY_GROUPS = {"stand-in": list(VERSIONS), "applications": list(CASES)}


def parse_options():
    names = list(all_faults(0))
    parser = argparse.ArgumentParser(prog="outages", description=__doc__)
    parser.add_argument("faults", nargs="*", metavar="FAULT", help=f"{', '.join(names)} (default: all but load and loss)")
    parser.add_argument("--deploys", nargs="*", choices=[*DEPLOYS, *DEPLOY_GROUPS], metavar="CASE",
                        help=f"measure deploys instead of faults. Of a stand-in: {', '.join(VERSIONS)}. Of real applications: "
                             f"{', '.join(CASES)}, {SERIES}. Groups, without {SERIES}: {', '.join(DEPLOY_GROUPS)} "
                             "(default: both)")
    parser.add_argument("--count", type=int, default=50, help=f"number of deploys in {SERIES} (default: 50)")
    parser.add_argument("--minutes", type=int, default=10, help="duration of load and loss (default: 10)")
    parser.add_argument("--slow-start", action="store_true",
                        help="in faults, tasks have no health check and need 5 s to listen")
    parser.add_argument("--only", choices=("swarmd", "docker", "compose"), help="measure one side")
    parser.add_argument("--engine", type=Path, metavar="DIR", help="use the Docker Engine whose packages are unpacked in DIR")
    parser.add_argument("--swarmd", type=Path, metavar="DIR", default=ROOT, help="use another built checkout")
    parser.add_argument("--logs", type=Path, metavar="DIR", help="save the daemons' logs there, and print each failed request")
    parser.add_argument("--keep", type=int, choices=(1, 3), metavar="MANAGERS", help="only start a swarm, until interrupted")
    # The script passes this for a first run, outside the private network.
    parser.add_argument("--prepare", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    for name in set(options.faults) - set(names):
        parser.error(f"FAULT: {name} is not one of {', '.join(names)}")
    if options.deploys is None and options.only == "compose":
        parser.error("--only compose needs --deploys")
    if options.deploys is not None and options.only in (None, "compose") and not shutil.which("docker-compose"):
        parser.error("docker-compose is missing: install it, or choose a side with --only")
    if options.count < 1:
        parser.error("--count must be at least 1")
    if options.deploys is not None:
        options.deploys = [name for word in options.deploys or DEPLOY_GROUPS for name in DEPLOY_GROUPS.get(word, [word])]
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
    swarm = Swarm(directory, options.swarmd.resolve() / "bin/swarmd" if side == "swarmd" else None, options.slow_start)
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


def measure_deploys(table, names, columns, create_site, options):
    if not names:
        return
    print("\n|", " | ".join([*columns, "Load"]), "|")
    print("|---" * (len(columns) + 1) + "|")
    for side in [options.only] if options.only else ("swarmd", "docker", "compose"):
        server = Server(side, Path(os.environ["OUTAGES_DIR"], f"{table}-{side}"), options.swarmd.resolve())
        try:
            server.create()
            site = create_site(server)
            for name in names:
                if cells := site.measure(name):
                    print("|", " | ".join([*cells, f"{os.getloadavg()[0]:.0f}"]), "|")
        finally:
            save_logs(server.directory, options)
            server.machine.power_off()


def application_cases(options):
    return [name for name in options.deploys or [] if name not in VERSIONS]


def save_logs(directory, options):
    if options.logs:
        options.logs.mkdir(parents=True, exist_ok=True)
        for log in directory.glob("*/*.log"):
            shutil.copy(log, options.logs / f"{directory.name}-{log.parent.name}-{log.name}")


def main():
    options = parse_options()
    if options.prepare:
        if application_cases(options):
            applications.build_root()
        return
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]
    if options.engine:
        engine = options.engine.resolve()
        os.environ["PATH"] = f"{engine}/usr/sbin:{engine}/usr/bin:{os.environ['PATH']}"
    if options.deploys is not None:
        measure_deploys("stand-in", [name for name in options.deploys if name in VERSIONS], Site.COLUMNS, Site, options)
        measure_deploys("real", application_cases(options), applications.COLUMNS,
                        lambda server: applications.Applications(server, options.count), options)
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
