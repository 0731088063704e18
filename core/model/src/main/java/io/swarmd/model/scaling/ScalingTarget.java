package io.swarmd.model.scaling;

import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import io.swarmd.api.v1.CountChange.Cause;

/**
 * The target usage of one resource per task.
 *
 * @param percent of its reservation, else of its limit, else of one processor
 */
public record ScalingTarget(Kind kind, int percent) {

  /** What is measured. */
  public enum Kind {
    CPU("swarmd.scale.cpu", "CPU", Cause.CPU),
    MEMORY("swarmd.scale.memory", "memory", Cause.MEMORY);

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

    /** In processors or bytes; 0 if it is not set. */
    double amount(Resources resources) {
      return this == CPU ? resources.getNanoCpus() / NANO_CPUS : (double) resources.getMemoryBytes();
    }

    /** NaN if it was not measured. */
    double amount(TaskUse.Use use) {
      return this == CPU ? use.cpus() : use.memoryBytes();
    }

    /** What 100% is, in processors or bytes; 0 for memory without a reservation and a limit. */
    public double whole(ResourceRequirements resources) {
      double reserved = amount(resources.getReservations());
      double set = reserved > 0 ? reserved : amount(resources.getLimits());
      return set == 0 && this == CPU ? 1 : set;
    }
  }

  /** Such as {@code CPU 70%}. */
  public String text() {
    return kind.word + " " + percent + "%";
  }
}
