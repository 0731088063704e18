package io.swarmd.network.proxy;

/** The result of one connection to a proxy or a task. */
enum ProbeResult {
  PASSED,
  REFUSED,
  /** The peer responded, but not as expected. */
  UNEXPECTED,
  /** A timeout, or the probe could not be sent. */
  UNKNOWN
}
