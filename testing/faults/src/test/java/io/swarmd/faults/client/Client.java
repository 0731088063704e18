package io.swarmd.faults.client;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.ObjectKind;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.Request;
import io.swarmd.faults.history.Selection;
import io.swarmd.faults.history.Selection.Half;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Sends random requests to one manager, one at a time. Runs on its own thread. */
final class Client implements Runnable {

  /** With fewer objects of a kind than this, clients create more. */
  private static final int FEW_OBJECTS = 2;
  private static final int MANY_OBJECTS = 8;
  private static final Duration PAUSE = Duration.ofMillis(Long.getLong("faults.pause-millis", 30));

  private final String name;
  private final String manager;
  private final Register register;
  private final KnownObjects knownObjects;
  private final RandomGenerator random;
  private final Gate gate;
  private final Consumer<Operation> record;
  private int written;

  /**
   * Creates a client.
   *
   * @param knownObjects shared by all clients
   */
  Client(String name, String manager, Register register, KnownObjects knownObjects, RandomGenerator random, Gate gate,
      Consumer<Operation> record) {
    this.name = name;
    this.manager = manager;
    this.register = register;
    this.knownObjects = knownObjects;
    this.random = random;
    this.gate = gate;
    this.record = record;
  }

  @Override
  public void run() {
    while (gate.enter()) {
      try {
        Request request = next();
        long start = System.nanoTime();
        Answer answer = register.ask(request);
        record.accept(new Operation(name, manager, start, System.nanoTime(), request, answer));
        knownObjects.learn(request, answer);
      } finally {
        gate.leave();
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private Request next() {
    ObjectKind kind = any(ObjectKind.values());
    List<ObjectState> objects = knownObjects.of(kind);
    int chance = random.nextInt(100);
    if (kind.comesAndGoes() && (objects.size() < FEW_OBJECTS || chance >= 92 && objects.size() < MANY_OBJECTS)) {
      return new Request.Create(kind, value());
    } else if (objects.isEmpty() || chance >= 85) {
      return new Request.ReadAll(random.nextBoolean() ? Selection.all(kind)
          : new Selection(kind, Optional.of(any(Half.values()))));
    }
    ObjectState object = objects.get(random.nextInt(objects.size()));
    if (chance < 7 && kind.comesAndGoes()) {
      return new Request.Remove(kind, object.id());
    }
    return chance < 55 && kind.canBeChanged() ? new Request.Update(kind, object.id(), object.version(), value())
        : new Request.Read(kind, object.id());
  }

  private <T> T any(T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String value() {
    return name + "-" + ++written;
  }
}
