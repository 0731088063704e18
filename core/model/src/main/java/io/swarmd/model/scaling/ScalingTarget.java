package io.swarmd.model.scaling;

import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import io.swarmd.api.v1.CountChange.Cause;

/**
 * The target usage of one resource per task.
 *
 * @param percent of its reservation, else of its limit, else of one CPU; for requests, the rate per second
 */
public record ScalingTarget(Kind kind, int percent) {

  /** What is measured. */
  public enum Kind {
    CPU("swarmd.scale.cpu", "CPU", Cause.CPU),
    MEMORY("swarmd.scale.memory", "memory", Cause.MEMORY),
    REQUESTS("swarmd.scale.requests", "requests", Cause.CPU);

    private static final double NANO_CPUS = 1e9;

    private final String label;
    private final String word;
    private final Cause cause;

    Kind(String label, String word, Cause cause) {
      this.label = label;
      this.word = word;
      this.cause = cause;
    }

    public String label() {
      return label;
    }

    Cause cause() {
      return cause;
    }

    /** In CPUs or bytes; 0 if not set. */
    double amount(Resources resources) {
      return switch (this) {
        case CPU -> resources.getNanoCpus() / NANO_CPUS;
        case MEMORY -> (double) resources.getMemoryBytes();
        case REQUESTS -> 0;
      };
    }

    /** NaN if it was not measured. */
    double amount(TaskUse.Use use) {
      return switch (this) {
        case CPU -> use.cpus();
        case MEMORY -> use.memoryBytes();
        case REQUESTS -> use.requests();
      };
    }

    /** The value of 100%, in CPUs or bytes; 0 for memory without a reservation or limit. */
    public double baseline(ResourceRequirements resources) {
      double reserved = amount(resources.getReservations());
      double set = reserved > 0 ? reserved : amount(resources.getLimits());
      return this == REQUESTS ? 100 : set == 0 && this == CPU ? 1 : set;
    }
  }

  /** Such as {@code CPU 70%}. */
  public String text() {
    return kind == Kind.REQUESTS ? percent + " " + kind.word + " a second" : kind.word + " " + percent + "%";
  }
}
