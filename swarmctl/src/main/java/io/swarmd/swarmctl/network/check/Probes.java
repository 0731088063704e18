package io.swarmd.swarmctl.network.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.reach.TaskConnection;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs a network probe from the tasks of all nodes in parallel. */
final class Probes {

  private static final int MAX_PARALLEL = 100;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * A node's response.
   *
   * @param result empty if it ran no test
   * @param skipReason the reason in that case
   */
  record Outcome(Optional<NetworkProbeResult> result, String skipReason) {}

  private final Invocation in;
  private final TestedTasks tasks;

  Probes(Invocation in, TestedTasks tasks) {
    this.in = in;
    this.tasks = tasks;
  }

  /** Returns the outcome of each node, by id. */
  Map<String, Outcome> run(Collection<String> nodes) {
    Map<String, Future<Outcome>> started = new HashMap<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(MAX_PARALLEL, Thread.ofPlatform().daemon().factory())) {
      nodes.forEach(node -> started.put(node, threads.submit(() -> probeFrom(node))));
    }
    Map<String, Outcome> outcomes = new HashMap<>();
    started.forEach((node, future) -> {
      if (future.state() == Future.State.FAILED && future.exceptionNow() instanceof RuntimeException failure) {
        throw failure;
      }
      outcomes.put(node, future.resultNow());
    });
    return outcomes;
  }

  private Outcome probeFrom(String nodeId) throws InvalidProtocolBufferException {
    NetworkProbe probe = NetworkProbe.newBuilder().setNetworkId(tasks.network().getId())
        .addAllTargets(tasks.targets(nodeId)).build();
    try (TaskConnection line = TaskConnection.open(in, TIMEOUT, tasks.sender(nodeId).getId(), OpenConnection.newBuilder()
        .setPurpose("network check " + tasks.network().getSpec().getAnnotations().getName()).setProbe(probe))) {
      ByteString result = ByteString.EMPTY;
      for (Optional<FromTask> message = line.next(); message.isPresent(); message = line.next()) {
        result = result.concat(message.get().getOutput());
      }
      return new Outcome(Optional.of(NetworkProbeResult.parseFrom(result)), "");
    } catch (StatusRuntimeException refused) {
      return new Outcome(Optional.empty(), reason(refused.getStatus()));
    }
  }

  private static String reason(Status status) {
    return status.getCode() == Status.Code.DEADLINE_EXCEEDED ? "no answer within " + TIMEOUT.toSeconds() + " s"
        : FailureReason.of(status);
  }
}
