package io.swarmd.loop;

/** A scheduled task. */
public interface Timer {

  /** When called on the timer's loop, the task will not run afterwards; from other threads it may still run. */
  void cancel();
}
