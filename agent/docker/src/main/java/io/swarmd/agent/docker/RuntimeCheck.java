package io.swarmd.agent.docker;

import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.exec.RuntimeFailure;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.model.problem.ProblemRules;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a broken node from a broken service, as the Engine reports both in the same way. It starts an empty container: a working
 * runtime gets as far as looking for the command. Nothing of a task takes part, so no service can discredit a node. Thread-safe.
 */
final class RuntimeCheck {

  private static final Logger log = LoggerFactory.getLogger(RuntimeCheck.class);
  private static final int TIMEOUT_SECONDS = 20;

  private final Engine engine;
  private final String name;
  private final Executor threads;
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
  private volatile Optional<NodeCondition> failure = Optional.empty();

  RuntimeCheck(Engine engine, String nodeId, Executor threads) {
    this.engine = engine;
    this.name = "swarmd-runtime-check-" + nodeId.toLowerCase(Locale.ROOT);
    this.threads = threads;
  }

  /** The failure to report for a start that the Engine has refused. Blocks. */
  RuntimeException explain(EngineRefusal refused) {
    check().join();
    return failure.isPresent() ? new RuntimeFailure(refused) : refused;
  }

  /** A task that starts overrules the check. */
  void started() {
    failure = Optional.empty();
  }

  /** Checks a failing runtime again, because an avoided node gets no task that could show its recovery. */
  NodeDescription addTo(NodeDescription node) {
    Optional<NodeCondition> last = failure;
    if (last.isEmpty()) {
      return node;
    }
    var _ = check();
    return node.toBuilder().addConditions(last.get()).build();
  }

  private synchronized CompletableFuture<Void> check() {
    if (running.isDone()) {
      running = CompletableFuture.runAsync(this::checkNow, threads).exceptionally(unknown -> {
        log.debug("cannot check the container runtime", unknown);
        return null;
      });
    }
    return running.copy().completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private void checkNow() {
    engine.importEmptyImage(name);
    try (TrialContainer trial = TrialContainer.create(engine, name, name)) {
      // Errors contain the container's id, so the first one is kept.
      failure = startError(trial).map(error -> failure.orElseGet(() ->
          NodeCondition.newBuilder().setCode(NodeCondition.Code.STARTS_FAILING).setError(ProblemRules.line(error)).build()));
    } finally {
      engine.tryRemove(client -> client.removeImageCmd(name).exec());
    }
  }

  private Optional<String> startError(TrialContainer trial) {
    try {
      engine.ask(client -> client.startContainerCmd(trial.name()).exec());
      return Optional.empty();
    } catch (EngineRefusal refused) {
      return refused.isNotFound() || refused.isConflict() || refused.answer().contains(TrialContainer.COMMAND) ? Optional.empty()
          : Optional.of(refused.getMessage());
    }
  }
}
