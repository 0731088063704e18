package io.swarmd.history.usage;

import io.swarmd.api.v1.UsageSample;
import io.swarmd.model.time.WireTime;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.OptionalDouble;

/** Adds up each metric separately, leaving out what was not measured. */
final class Totals {

  static final int CPUS = 0;
  static final int MEMORY = 1;
  static final int REQUESTS = 2;
  static final int ERRORS = 3;
  static final int METRICS = 4;

  /** The size of one series in a stored minute. */
  static final int SERIES_BYTES = METRICS * Float.BYTES;

  private final double[] sums = new double[METRICS];
  private final int[] counts = new int[METRICS];

  void add(int metric, double value) {
    if (value >= 0 && value <= Float.MAX_VALUE) {
      sums[metric] += value;
      counts[metric]++;
    }
  }

  /** Adds the sums of the other as one measurement. */
  void addSums(Totals other) {
    for (int metric = 0; metric < METRICS; metric++) {
      if (other.counts[metric] > 0) {
        add(metric, other.sums[metric]);
      }
    }
  }

  boolean isEmpty() {
    return counts[CPUS] + counts[MEMORY] + counts[REQUESTS] == 0;
  }

  void writeMeans(ByteBuffer values) {
    for (int metric = 0; metric < METRICS; metric++) {
      values.putFloat((float) mean(metric).orElse(Double.NaN));
    }
  }

  UsageSample meansAt(Instant time) {
    UsageSample.Builder sample = UsageSample.newBuilder().setAt(WireTime.timestamp(time));
    mean(CPUS).ifPresent(sample::setCpus);
    mean(MEMORY).ifPresent(bytes -> sample.setMemoryBytes(Math.round(bytes)));
    mean(REQUESTS).ifPresent(sample::setRequests);
    mean(ERRORS).ifPresent(sample::setErrors);
    return sample.build();
  }

  private OptionalDouble mean(int metric) {
    return counts[metric] == 0 ? OptionalDouble.empty() : OptionalDouble.of(sums[metric] / counts[metric]);
  }
}
