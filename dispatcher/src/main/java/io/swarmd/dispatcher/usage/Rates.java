package io.swarmd.dispatcher.usage;

import io.swarmd.api.v1.TaskCounters;
import io.swarmd.api.v1.UsageRates;
import java.util.function.DoubleConsumer;

/**
 * The resource usage of some tasks; NaN where none has a value. Floats, since a manager keeps 90 of these for each service.
 *
 * @param tasks how many tasks are summed up
 */
record Rates(int tasks, float cpus, float memoryBytes, float received, float sent, float diskRead, float diskWritten) {

  private static final double NANOS = 1e9;

  /** Of one task. With no time in between, only its memory is known. */
  static Rates between(TaskCounters before, TaskCounters after, long nanos) {
    double seconds = nanos / NANOS;
    return new Rates(1,
        rate(before.hasCpuNanos() && after.hasCpuNanos(), after.getCpuNanos() - before.getCpuNanos(), (double) nanos),
        after.hasMemoryBytes() && after.getMemoryBytes() >= 0 ? (float) after.getMemoryBytes() : Float.NaN,
        rate(before.hasReceivedBytes() && after.hasReceivedBytes(),
            after.getReceivedBytes() - before.getReceivedBytes(), seconds),
        rate(before.hasSentBytes() && after.hasSentBytes(), after.getSentBytes() - before.getSentBytes(), seconds),
        rate(before.hasDiskReadBytes() && after.hasDiskReadBytes(),
            after.getDiskReadBytes() - before.getDiskReadBytes(), seconds),
        rate(before.hasDiskWrittenBytes() && after.hasDiskWrittenBytes(),
            after.getDiskWrittenBytes() - before.getDiskWrittenBytes(), seconds));
  }

  /** A counter falls when an interface or a process of the task is gone. */
  private static float rate(boolean known, long growth, double time) {
    return known && growth >= 0 && time > 0 ? (float) (growth / time) : Float.NaN;
  }

  Rates plus(Rates other) {
    return new Rates(tasks + other.tasks, sum(cpus, other.cpus), sum(memoryBytes, other.memoryBytes),
        sum(received, other.received), sum(sent, other.sent),
        sum(diskRead, other.diskRead), sum(diskWritten, other.diskWritten));
  }

  private static float sum(float one, float other) {
    if (Float.isNaN(one)) {
      return other;
    }
    return Float.isNaN(other) ? one : one + other;
  }

  UsageRates toWire() {
    UsageRates.Builder use = UsageRates.newBuilder();
    ifKnown(cpus, use::setCpus);
    ifKnown(memoryBytes, bytes -> use.setMemoryBytes((long) bytes));
    ifKnown(received, use::setReceived);
    ifKnown(sent, use::setSent);
    ifKnown(diskRead, use::setDiskRead);
    ifKnown(diskWritten, use::setDiskWritten);
    return use.build();
  }

  private static void ifKnown(float value, DoubleConsumer set) {
    if (!Float.isNaN(value)) {
      set.accept(value);
    }
  }
}
