package io.swarmd.agent.docker.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.access.ServingCheck;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.isolated.IsolatedContainer;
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

  /** A service that needs others often waits for them forever, and uses memory meanwhile. */
  private static final Duration DEPENDENT_TIMEOUT = Duration.ofSeconds(30);

  /** As in a deploy, a wrong response ends the wait long before silence does. */
  private static final Duration ERROR_TIMEOUT = Duration.ofSeconds(15);

  /**
   * @param problem such as "exited with code 1"
   * @param isInconclusive the node was short of memory, which says nothing about the files
   */
  record Failure(String problem, String log, boolean isInconclusive) {}

  static ServingResult probe(Engine engine, String container, RestoreTestCall test) {
    return ServingCheck.run(new ContainerAccess(engine, () -> engine.ask(client -> client.inspectContainerCmd(container).exec())),
        ServingProbe.newBuilder().addAllRequests(test.getRequestsList()).build());
  }

  /** Empty if it has started. */
  Optional<Failure> run(ObjectNode request, Path data) throws IOException {
    try (IsolatedContainer container = new IsolatedContainer(engine)) {
      container.start(request);
      Optional<String> problem = await(container, data);
      return problem.map(text -> new Failure(text, container.lastOutput(), container.state().path("OOMKilled").asBoolean()));
    } catch (EngineRefusal refused) {
      return Optional.of(new Failure("was refused by the Engine", refused.answer(), true));
    }
  }

  private Optional<String> await(IsolatedContainer container, Path data) throws IOException {
    Duration timeout = test.getIndependence() == Independence.DEPENDENT ? DEPENDENT_TIMEOUT
        : WireTime.duration(test.getStartTimeout());
    long began = System.nanoTime();
    long lastProblem = began;
    long lastWithoutError = began;
    for (; ; cancellation.checkAfter(POLL_INTERVAL)) {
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

  private Optional<String> unready(ServingResult served, JsonNode state, Path data) throws IOException {
    Optional<Integer> missing = test.getPortsList().stream()
        .filter(port -> reference.getPortsList().contains(port) && !served.getPortsList().contains(port)).findFirst();
    if (missing.isPresent() || (reference.getPortsCount() > 0 && served.getPortsCount() == 0)) {
      return Optional.of(missing.map(port -> "does not listen on port " + port).orElse("listens on no port"));
    }
    if (!state.at("/Health/Status").asText("healthy").matches("healthy|")) {
      return Optional.of("does not pass its health check");
    }
    if (test.getIndependence() == Independence.INDEPENDENT && PostgresServers.isRecovering(data)) {
      return Optional.of("does not finish its recovery");
    }
    return test.getRequestsList().stream().map(RouteRequest::getRoute)
        .filter(request -> isWorse(request, served.getStatusesOrDefault(request, HttpStatuses.SERVER_ERROR))).findFirst()
        .map(request -> "does not respond to " + request);
  }
}
