"""Lists the nodes, creates a service, and waits until its task runs. The argument is the image."""

import sys

import grpc
from moby.swarmkit.v1 import control_pb2, control_pb2_grpc, types_pb2, watch_pb2, watch_pb2_grpc

TIMEOUT_SECONDS = 120

with grpc.insecure_channel("unix:///var/run/swarmd.sock", options=[("grpc.default_authority", "localhost")]) as channel:
    control = control_pb2_grpc.ControlStub(channel)
    nodes = control.ListNodes(control_pb2.ListNodesRequest(), timeout=TIMEOUT_SECONDS).nodes
    print("nodes:", *sorted(node.description.hostname for node in nodes))

    watch = watch_pb2.WatchRequest()
    watch.entries.add(kind="task", action=watch_pb2.WATCH_ACTION_UPDATE)
    messages = watch_pb2_grpc.WatchStub(channel).Watch(watch, timeout=TIMEOUT_SECONDS)
    next(messages)  # The first message is empty. No change after it is missed.

    create = control_pb2.CreateServiceRequest()
    create.spec.annotations.name = "from-python"
    create.spec.replicated.replicas = 1
    create.spec.task.container.image = sys.argv[1]
    create.spec.task.container.command.extend(["sleep", "1000"])
    service = control.CreateService(create, timeout=TIMEOUT_SECONDS).service

    for task in (event.object.task for message in messages for event in message.events):
        if task.service_id == service.id and task.status.state >= types_pb2.RUNNING:
            print("task:", types_pb2.TaskState.Name(task.status.state), task.status.err)
            break
