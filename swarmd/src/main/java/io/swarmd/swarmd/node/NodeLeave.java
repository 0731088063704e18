package io.swarmd.swarmd.node;

import io.grpc.Channel;
import io.swarmd.agent.Agent;
import io.swarmd.api.Task;
import io.swarmd.identity.Role;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.task.TaskStates;
import io.swarmd.swarmd.leave.LeavingNode;
import io.swarmd.swarmd.manager.ManagerSupervisor;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The parts of a node that are needed for leaving.
 *
 * @param begin returns whether the node was not ending yet; nothing else ends it then
 * @param erasure stops everything except the agent, and empties the state directory
 * @param ended called at the very end
 */
record NodeLeave(NodeIdentity identity, ManagerSupervisor supervisor, Agent agent, BooleanSupplier begin, Runnable erasure,
    Consumer<Optional<String>> ended) implements LeavingNode {

  @Override
  public String nodeId() {
    return identity.current().nodeId();
  }

  @Override
  public boolean isManager() {
    return identity.current().role() == Role.MANAGER;
  }

  @Override
  public boolean isClone() {
    return agent.rejectionAsClone().isPresent();
  }

  @Override
  public Optional<Channel> manager() {
    return supervisor.channel();
  }

  @Override
  public CompletableFuture<Void> becomesWorker() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    identity.onChange(renewed -> completeIfWorker(done));
    completeIfWorker(done);
    return done;
  }

  private void completeIfWorker(CompletableFuture<Void> done) {
    if (!isManager()) {
      done.complete(null);
    }
  }

  @Override
  public boolean beginEnd() {
    return begin.getAsBoolean();
  }

  @Override
  public Duration longestGrace() {
    return longestGrace(agent);
  }

  /** The longest time that any task may take to stop; zero once the agent has ended. */
  static Duration longestGrace(Agent agent) {
    return liveTasks(agent).map(ShownTask::grace).max(Comparator.naturalOrder()).orElse(Duration.ZERO);
  }

  static Stream<Task> liveTasks(Agent agent) {
    return agent.tasks().completeOnTimeout(List.of(), 10, TimeUnit.SECONDS).exceptionally(_ -> List.of()).join().stream()
        .filter(TaskStates::onAgent);
  }

  @Override
  public CompletableFuture<Void> endTasks() {
    return agent.leave();
  }

  @Override
  public void erase() {
    erasure.run();
  }

  @Override
  public void end(Optional<String> failure) {
    ended.accept(failure);
  }
}
