package io.swarmd.simulation.network;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * One direction of a call. Messages arrive in order. After a lost message no further one arrives, as on a broken TCP
 * connection.
 */
final class Pipe {

  private final Network network;
  private final BooleanSupplier open;
  private Duration lastArrival = Duration.ZERO;
  private boolean dead;

  Pipe(Network network, BooleanSupplier open) {
    this.network = network;
    this.open = open;
  }

  void send(Runnable arrival) {
    transmit(arrival);
    if (network.chance(network.conditions().repeat())) {
      transmit(arrival);
    }
  }

  /** Sends a message that is neither lost nor repeated, such as the end of a stream. */
  void sendSurely(Runnable arrival) {
    schedule(() -> arrive(arrival, 0));
  }

  /** Sends a message that may be lost but is not repeated. */
  void transmit(Runnable arrival) {
    schedule(() -> arrive(arrival, network.conditions().lose()));
  }

  private void schedule(Runnable arrival) {
    Duration now = network.sinceStart();
    Duration at = now.plus(network.way());
    lastArrival = at.compareTo(lastArrival) < 0 ? lastArrival : at;
    network.after(lastArrival.minus(now), arrival);
  }

  private void arrive(Runnable arrival, double loss) {
    if (!dead && open.getAsBoolean() && !network.chance(loss)) {
      arrival.run();
    } else {
      dead = true;
    }
  }}
