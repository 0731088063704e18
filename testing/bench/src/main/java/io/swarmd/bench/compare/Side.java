package io.swarmd.bench.compare;

/** Which managers are measured. */
enum Side {
  SWARMD("swarmd"),
  ENGINE("Docker Engine"),
  COMPOSE("Docker Compose"),
  RELEASE("The other checkout"),
  /** In the rows of teams, where {@link #SWARMD} has a policy. */
  NO_POLICY("No policy");

  final String title;

  Side(String title) {
    this.title = title;
  }
}
