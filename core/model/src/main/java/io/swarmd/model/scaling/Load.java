package io.swarmd.model.scaling;

/**
 * The usage of one resource by a service's tasks. Tasks that are neither measured nor silent are starting or have just started.
 *
 * @param percentSum of the measured tasks, each as its target counts it
 * @param silent tasks that should have metrics by now, and have none
 */
public record Load(ScalingTarget target, double percentSum, long measured, long silent) {

  /** The mean of the measured tasks; 0 without any. */
  double percent() {
    return measured == 0 ? 0 : percentSum / measured;
  }

  /** Counts a task that has metrics, or might have. */
  public Load with(TaskUse.Use use, double whole) {
    double used = target.kind().amount(use);
    return Double.isNaN(used) ? withSilent() : new Load(target, percentSum + 100 * used / whole, measured + 1, silent);
  }

  public Load withSilent() {
    return new Load(target, percentSum, measured, silent + 1);
  }
}
