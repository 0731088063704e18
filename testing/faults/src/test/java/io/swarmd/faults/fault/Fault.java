package io.swarmd.faults.fault;

import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Managers;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A fault of the managers. When its course returns, everything is repaired and all processes run.
 *
 * @param name for reports
 * @param needs what the fault requires
 */
public record Fault(String name, Needs needs, Course course) {

  /** The requirements of faults. */
  public enum Needs {
    NOTHING("nothing"),
    NAMESPACES("root, 'ip netns' and 'nft', to give each manager a network namespace and a disk of its own"),
    CLOCK("libfaketime (on Debian: apt install libfaketime), to set the clock of one process");

    private final String text;

    Needs(String text) {
      this.text = text;
    }
  }

  /** Injects the fault and repairs it. */
  @FunctionalInterface
  public interface Course {

    void run(Managers managers, RandomGenerator random);
  }

  /** Why the fault is not possible here; empty if it is. */
  public Optional<String> missing(Managers managers) {
    ManagerProcess any = managers.all().getFirst();
    boolean there = switch (needs) {
      case NOTHING -> true;
      case NAMESPACES -> managers.network().canBeCut() && any.disk().isPresent();
      case CLOCK -> any.clock().isPresent();
    };
    return there ? Optional.empty() : Optional.of("'" + name + "' needs " + needs.text);
  }

  @Override
  public String toString() {
    return name;
  }
}
