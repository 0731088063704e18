package io.swarmd.network.liveness;

import io.swarmd.loop.Environment;
import io.swarmd.network.kernel.EchoSocket.Reply;
import io.swarmd.network.liveness.ProbeTransport.Destination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** A network with latency and packet loss. */
final class SimulatedProbes implements ProbeTransport, OutgoingTraffic {

  private record InFlight(long arrival, Reply reply) {}

  private final Environment environment;
  private final List<InFlight> inFlight = new ArrayList<>();
  private Runnable onNextPacket = () -> { };
  private boolean hasPacket;

  /** Selects the probes to drop, by destination and whether they are large. */
  BiPredicate<Destination, Boolean> drops = (_, _) -> false;
  double lossEachWay;
  Duration maxRoundTrip = Duration.ofMillis(1);
  boolean canSend = true;
  boolean hasSteadyTraffic = true;
  int sent;
  int reads;

  SimulatedProbes(Environment environment) {
    this.environment = environment;
  }

  @Override
  public boolean send(Destination destination, boolean large, long number) {
    sent++;
    if (canSend && !drops.test(destination, large) && environment.random().nextDouble() < Math.pow(1 - lossEachWay, 2)) {
      long arrival = environment.monotonicNanos() + environment.random().nextLong(maxRoundTrip.toNanos());
      inFlight.add(new InFlight(arrival, new Reply(number, destination.to().address())));
    }
    return canSend;
  }

  @Override
  public List<Reply> receive() {
    reads++;
    Predicate<InFlight> arrived = packet -> packet.arrival() <= environment.monotonicNanos();
    List<Reply> replies = inFlight.stream().filter(arrived).map(InFlight::reply).toList();
    inFlight.removeIf(arrived);
    return replies;
  }

  void sendOnePacket() {
    hasPacket = true;
    onNextPacket.run();
  }

  @Override
  public boolean hasFlowed() {
    boolean result = hasSteadyTraffic || hasPacket;
    hasPacket = false;
    return result;
  }

  @Override
  public void onNextPacket(Runnable action) {
    onNextPacket = action;
  }

  @Override
  public void release() {
    inFlight.clear();
  }
}
