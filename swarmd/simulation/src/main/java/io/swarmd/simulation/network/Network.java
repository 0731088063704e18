package io.swarmd.simulation.network;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Delivers messages between named places. Messages may be delayed or lost, and connections may be cut. */
public final class Network {

  private final Environment environment;
  private final EventLoop loop;
  private final Set<String> cuts = new TreeSet<>();
  private final List<SimulatedConnection> connections = new ArrayList<>();
  private Conditions conditions = Conditions.BAD;

  public Network(Environment environment) {
    this.environment = environment;
    this.loop = environment.newLoop("network");
  }

  public void conditions(Conditions now) {
    conditions = now;
  }

  private static String line(String one, String other) {
    return one.compareTo(other) < 0 ? one + " " + other : other + " " + one;
  }

  /** Cuts the connection between two places, without notice to either. */
  public void cut(String one, String other) {
    cuts.add(line(one, other));
  }

  /** Removes all cuts of a place. */
  public void reconnect(String place) {
    cuts.removeIf(line -> List.of(line.split(" ")).contains(place));
  }

  public void healAll() {
    cuts.clear();
  }

  boolean connected(String one, String other) {
    return one.equals(other) || !cuts.contains(line(one, other));
  }

  boolean chance(double probability) {
    return probability > 0 && environment.random().nextDouble() < probability;
  }

  Conditions conditions() {
    return conditions;
  }

  Duration way() {
    Duration longest = chance(conditions.late()) ? conditions.lateness() : conditions.delay();
    return Duration.ofNanos(environment.random().nextLong(1 + longest.toNanos()));
  }

  Duration sinceStart() {
    return Duration.ofNanos(environment.monotonicNanos());
  }

  void after(Duration way, Runnable arrival) {
    loop.schedule(way, arrival);
  }

  /** Makes a call at another place. If it cannot be reached, or a message is lost, the call is never answered. */
  public <T> CompletableFuture<T> call(String from, String to, Supplier<CompletableFuture<T>> work) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    arrive(from, to, () -> work.get().whenComplete((result, failure) -> arrive(to, from, () -> {
      if (failure == null) {
        answer.complete(result);
      } else {
        answer.completeExceptionally(failure);
      }
    })));
    return answer;
  }

  private void arrive(String from, String to, Runnable message) {
    after(way(), () -> {
      if (connected(from, to) && !chance(conditions.lose())) {
        message.run();
      }
    });
  }

  void opened(SimulatedConnection connection) {
    connections.add(connection);
  }

  void closed(SimulatedConnection connection) {
    connections.remove(connection);
  }

  /** Breaks all connections from and to a place. Each end notices it after a while. */
  public void breakConnections(String place) {
    List.copyOf(connections).stream().filter(connection -> connection.touches(place))
        .forEach(SimulatedConnection::breakOff);
  }
}
