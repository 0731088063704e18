package io.swarmd.agent.docker.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.access.ServingCheck;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.isolated.IsolatedContainer;
import io.swarmd.agent.docker.isolated.IsolatedStack;
import io.swarmd.api.v1.RestoreTestCall;
import io.swarmd.api.v1.RestoreTestCall.Independence;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.api.v1.ServingProbe;
import io.swarmd.api.v1.ServingResult;
import io.swarmd.model.stack.HttpStatuses;
import io.swarmd.model.time.WireTime;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Starts a copy of a task's container on other files, and waits until it serves no worse than the task. Calls block.
 *
 * @param reference what the task serves
 */
record TrialStart(Engine engine, RestoreTestCall test, ServingResult reference, Cancellation cancellation) {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration STEADY = Duration.ofSeconds(5);

  /** A service that needs other systems often waits for them forever, and uses memory meanwhile. */
  private static final Duration DEPENDENT_TIMEOUT = Duration.ofMinutes(1);

  /** As in a deploy, a wrong response ends the wait long before silence does. */
  private static final Duration ERROR_TIMEOUT = Duration.ofSeconds(15);

  /** A service may exit until another one listens. */
  private static final int MAX_RESTARTS = 2;

  /** Tasks must not run short because of a test. */
  private static final long MIN_MEMORY_TO_START = 256L << 20;
  private static final long MIN_MEMORY = 64L << 20;

  /** By SIGKILL, which is how the kernel frees memory. */
  private static final int KILLED = 137;

  /**
   * @param problem such as "exited with code 1"
   * @param hasCrashed it has exited, or cannot recover its files
   * @param isInconclusive the node was short of memory or could not run it, which says nothing about the files
   */
  record Failure(String problem, String log, boolean hasCrashed, boolean isInconclusive) {

    static Failure ofNode(String problem, String log) {
      return new Failure(problem, log, false, true);
    }
  }

  static ServingResult probe(Engine engine, String container, RestoreTestCall test) {
    return ServingCheck.run(new ContainerAccess(engine, () -> engine.ask(client -> client.inspectContainerCmd(container).exec())),
        ServingProbe.newBuilder().addAllRequests(test.getRequestsList()).build());
  }

  /**
   * Empty if it has started. It keeps running until the stack is closed.
   *
   * @param data the restored files that it writes to
   */
  Optional<Failure> run(IsolatedStack stack, ObjectNode request, Collection<Path> data) {
    try {
      if (NodeBudget.availableMemory() < MIN_MEMORY_TO_START) {
        return Optional.of(Failure.ofNode("was not started, as its node lacks the memory for a second one", ""));
      }
      IsolatedContainer container = stack.add(request, test.getNamesList());
      for (int restarts = 0; ; restarts++) {
        container.start();
        Optional<String> problem = await(container, data);
        JsonNode state = container.state();
        boolean hasExited = !state.path("Running").asBoolean();
        boolean wasKilled = state.path("OOMKilled").asBoolean() || (hasExited && state.path("ExitCode").asInt() == KILLED);
        if (problem.isEmpty() || !hasExited || wasKilled || restarts == MAX_RESTARTS
            || test.getIndependence() == Independence.INDEPENDENT) {
          return problem.map(text -> new Failure(text, container.lastOutput(), hasExited || isRecovering(data), wasKilled));
        }
        cancellation.checkAfter(STEADY.dividedBy(2));
      }
    } catch (EngineRefusal refused) {
      return Optional.of(Failure.ofNode("was refused by the Engine", refused.answer()));
    } catch (IOException | RuntimeException failure) {
      return Optional.of(Failure.ofNode("could not be checked: " + failure.getMessage(), ""));
    }
  }

  private boolean isRecovering(Collection<Path> data) {
    return test.getIndependence() == Independence.INDEPENDENT && data.stream().anyMatch(PostgresServers::isRecovering);
  }

  private Optional<String> await(IsolatedContainer container, Collection<Path> data) throws IOException {
    Duration timeout = test.getIndependence() == Independence.DEPENDENT ? DEPENDENT_TIMEOUT
        : WireTime.duration(test.getStartTimeout());
    long began = System.nanoTime();
    long lastProblem = began;
    long lastWithoutError = began;
    for (; ; cancellation.checkAfter(POLL_INTERVAL)) {
      if (NodeBudget.availableMemory() < MIN_MEMORY) {
        container.close();
        throw new IOException("its node is short of memory");
      }
      JsonNode state = container.state();
      if (!state.path("Running").asBoolean()) {
        return Optional.of("exited with code " + state.path("ExitCode").asInt());
      }
      ServingResult served = probe(engine, container.name(), test);
      Optional<String> error = wrongResponse(served);
      Optional<String> problem = error.isPresent() ? error : unready(served, state, data);
      long now = System.nanoTime();
      lastProblem = problem.isPresent() ? now : lastProblem;
      lastWithoutError = error.isPresent() ? lastWithoutError : now;
      if (now - lastProblem >= STEADY.toNanos()) {
        return Optional.empty();
      }
      if (problem.isPresent() && (now - began >= timeout.toNanos() || now - lastWithoutError >= ERROR_TIMEOUT.toNanos())) {
        return problem;
      }
    }
  }

  private Optional<String> wrongResponse(ServingResult served) {
    return new TreeMap<>(served.getStatusesMap()).entrySet().stream()
        .filter(response -> isWorse(response.getKey(), response.getValue()) && !HttpStatuses.isNotYet(response.getValue()))
        .findFirst().map(response -> "responds to " + response.getKey() + " with status " + response.getValue());
  }

  /** The last good version counts, as the task may have the same broken files. A request that it failed is not compared. */
  private boolean isWorse(String request, int status) {
    int expected = test.getStatusesOrDefault(request, reference.getStatusesOrDefault(request, HttpStatuses.SERVER_ERROR));
    return expected < HttpStatuses.SERVER_ERROR && !HttpStatuses.isNoWorse(status, expected);
  }

  private Optional<String> unready(ServingResult served, JsonNode state, Collection<Path> data) {
    Optional<Integer> missing = test.getPortsList().stream()
        .filter(port -> reference.getPortsList().contains(port) && !served.getPortsList().contains(port)).findFirst();
    if (missing.isPresent() || (reference.getPortsCount() > 0 && served.getPortsCount() == 0)) {
      return Optional.of(missing.map(port -> "does not listen on port " + port).orElse("listens on no port"));
    }
    if (!state.at("/Health/Status").asText("healthy").matches("healthy|")) {
      return Optional.of("does not pass its health check");
    }
    if (isRecovering(data)) {
      return Optional.of("does not finish its recovery");
    }
    return test.getRequestsList().stream().map(RouteRequest::getRoute)
        .filter(request -> isWorse(request, served.getStatusesOrDefault(request, HttpStatuses.SERVER_ERROR))).findFirst()
        .map(request -> "does not respond to " + request);
  }
}
