package io.swarmd.bench.compare;

/** Which managers are measured. */
enum Side {
  SWARMD("swarmd"),
  ENGINE("Docker Engine"),
  /** In the rows of teams, where {@link #SWARMD} has a policy. */
  NO_POLICY("swarmd without a policy");

  final String title;

  Side(String title) {
    this.title = title;
  }
}
