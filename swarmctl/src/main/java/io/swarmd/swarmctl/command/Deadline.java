package io.swarmd.swarmctl.command;

/** A timeout on a monotonic clock, so that changing the system time has no effect. */
public interface Deadline {

  boolean isExpired();
}
