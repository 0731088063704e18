package io.swarmd.swarmctl.usage;

import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.UsageRates;
import io.swarmd.model.resource.Amounts;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.Locale;

/** Formats resource usage. A value that was not measured is a dash, because 0 would suggest an idle task. Pure. */
final class UsageFormat {

  static final String NONE = "-";

  /** By CPU, then by memory; rows without metrics come last. */
  static final Comparator<UsageRates> BUSIEST_FIRST =
      Comparator.<UsageRates>comparingDouble(use -> use.hasCpus() ? use.getCpus() : -1)
          .thenComparingLong(use -> use.hasMemoryBytes() ? use.getMemoryBytes() : -1).reversed();

  /** A billionth of a processor is 10^-7 percent. */
  private static final int PERCENT_DIGITS = 7;

  private UsageFormat() {}

  /**
   * In percent of one CPU, as in {@code docker stats}.
   *
   * @param limitNanoCpus the limit; 0 for none
   */
  static String cpu(UsageRates use, long limitNanoCpus) {
    String used = use.hasCpus() ? String.format(Locale.ROOT, "%.1f%%", use.getCpus() * 100) : NONE;
    return limitNanoCpus == 0 ? used
        : used + " of " + BigDecimal.valueOf(limitNanoCpus, PERCENT_DIGITS).stripTrailingZeros().toPlainString() + "%";
  }

  /** @param limitBytes the limit; 0 for none */
  static String memory(UsageRates use, long limitBytes) {
    String used = use.hasMemoryBytes() ? Amounts.bytes(use.getMemoryBytes()) : NONE;
    return limitBytes == 0 ? used : used + " of " + Amounts.bytes(limitBytes);
  }

  static String memory(HostUsage host) {
    return host.hasMemoryBytes()
        ? Amounts.bytes(host.getMemoryBytes()) + " of " + Amounts.bytes(host.getMemoryTotalBytes()) : NONE;
  }

  static String received(UsageRates use) {
    return rate(use.hasReceived(), use.getReceived());
  }

  static String sent(UsageRates use) {
    return rate(use.hasSent(), use.getSent());
  }

  static String read(UsageRates use) {
    return rate(use.hasDiskRead(), use.getDiskRead());
  }

  static String written(UsageRates use) {
    return rate(use.hasDiskWritten(), use.getDiskWritten());
  }

  private static String rate(boolean isKnown, double bytesPerSecond) {
    return isKnown ? Amounts.bytes(Math.round(bytesPerSecond)) + "/s" : NONE;
  }
}
