package io.swarmd.simulation.cluster;

import io.grpc.Status;
import io.swarmd.api.v1.IncomingMove;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.dispatcher.data.VolumeMovesService;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.simulation.machine.SimulatedMachine;
import io.swarmd.simulation.machine.SlotData;
import io.swarmd.simulation.network.Network;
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

  /** For callers that block until nodes respond, which one thread cannot simulate. */
  VolumeNodes withoutDelay() {
    return (nodeIds, call) -> NodeRpc.callEach(nodeIds, nodeId ->
        CompletableFuture.completedFuture(machine(nodeId).map(machine -> machine.listVolumes(call)).orElse(NO_RESPONSE)));
  }

  /** Reads what moves to a node. Any manager adds the claim, so it may be outdated. */
  CompletableFuture<SlotData.Contents> read(String nodeId, IncomingMove move) {
    ReadVolumeRequest request = ReadVolumeRequest.newBuilder().setHome(move.getHome()).setMoveId(move.getMoveId()).build();
    return CompletableFuture.completedFuture(managers.stream().flatMap(manager -> manager.store().stream()).findFirst())
        .thenApply(store -> VolumeMovesService.callFor(request, nodeId, store.orElseThrow().view()))
        .thenCompose(call -> network.call(nodeId, call.getClaim().getNodeId(), () -> send(call)));
  }

  private CompletableFuture<SlotData.Contents> send(VolumeCall call) {
    return machine(call.getClaim().getNodeId()).filter(machine -> !machine.uses(call.getVolume().getName()))
        .map(machine -> machine.data().send(call))
        .orElseGet(() -> CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException()));
  }
}
