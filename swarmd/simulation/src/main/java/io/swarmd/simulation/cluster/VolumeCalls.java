package io.swarmd.simulation.cluster;

import io.grpc.Status;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.controlapi.home.VolumeNodes;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.sticky.VolumeHome;
import io.swarmd.simulation.machine.SimulatedMachine;
import io.swarmd.simulation.machine.SlotData;
import io.swarmd.simulation.network.Network;
import io.swarmd.store.home.Homes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries calls about local volumes to the machines whose agents run. */
final class VolumeCalls {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final NodeVolumes NO_RESPONSE = NodeVolumes.newBuilder().setError("it does not respond").build();

  private final EventLoop loop;
  private final Network network;
  private final List<SimulatedManager> managers;
  private final List<SimulatedWorker> workers;

  VolumeCalls(Environment environment, Network network, List<SimulatedManager> managers, List<SimulatedWorker> workers) {
    this.loop = environment.newLoop("volume-calls");
    this.network = network;
    this.managers = managers;
    this.workers = workers;
  }

  private Optional<SimulatedMachine> machine(String nodeId) {
    return workers.stream().filter(worker -> worker.nodeId().equals(nodeId) && worker.isRunning()).findFirst()
        .map(SimulatedWorker::machine);
  }

  VolumeNodes from(String manager) {
    return (nodeIds, call) -> NodeRpc.callEach(nodeIds, nodeId -> {
      CompletableFuture<NodeVolumes> response = network.call(manager, nodeId, () ->
          CompletableFuture.completedFuture(machine(nodeId).map(machine -> machine.listVolumes(call)).orElse(NO_RESPONSE)));
      loop.schedule(TIMEOUT, () -> response.complete(NO_RESPONSE));
      return response;
    });
  }

  /** Reads what a task copies. Any manager adds the claims, so they may be outdated. */
  CompletableFuture<SlotData.Contents> read(Task task) {
    String source = task.getCopyFromNodeId();
    Optional<List<VolumeHome>> homes = managers.stream().flatMap(manager -> manager.store().stream()).findFirst()
        .map(store -> Homes.of(task, store.view()).stream().filter(home -> !home.nodeId().equals(task.getNodeId())).toList());
    return network.call(task.getNodeId(), source, () -> machine(source).flatMap(machine -> homes
            .filter(all -> all.stream().allMatch(home -> home.carrier().equals(task.getId())))
            .map(all -> machine.data().send(all.stream().map(home -> call(task, home)).toList())))
        .orElseGet(() -> CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException())));
  }

  private static VolumeCall call(Task task, VolumeHome home) {
    return VolumeCall.newBuilder().setVolume(SlotVolume.newBuilder().setName(home.name())).setClaim(home.claim())
        .setReceiverName(task.getNodeId()).build();
  }
}
