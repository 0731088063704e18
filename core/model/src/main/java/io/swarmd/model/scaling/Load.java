package io.swarmd.model.scaling;

/**
 * What the tasks of a service use of one resource. Tasks that are neither measured nor silent are young: they do not run yet, or
 * have just begun.
 *
 * @param percentSum of the measured tasks, each as its aim counts it
 * @param silent tasks that should have figures by now, and have none
 */
public record Load(ScalingTarget aim, double percentSum, long measured, long silent) {

  /** The mean of the measured tasks; 0 without any. */
  double percent() {
    return measured == 0 ? 0 : percentSum / measured;
  }

  /** Counts a task that has figures, or might have. */
  public Load with(TaskUse.Use use, double whole) {
    double used = aim.kind().amount(use);
    return Double.isNaN(used) ? withSilent() : new Load(aim, percentSum + 100 * used / whole, measured + 1, silent);
  }

  public Load withSilent() {
    return new Load(aim, percentSum, measured, silent + 1);
  }
}
