package io.swarmd.history.segment;

/** What a segment holds. Each category has its own size limit, so that it cannot displace another. */
public enum Category {
  /** Deploys, outages, and whatever has no other category. */
  CHANGES(16),
  /** Crashes and failed runs. */
  FAILURES(8),
  /** Successful runs, and what happens to one object many times an hour. */
  REPEATS(32),
  USAGE(200);

  private final long maxMib;

  Category(long maxMib) {
    this.maxMib = maxMib;
  }

  public long maxBytes() {
    return maxMib << 20;
  }
}
