package io.swarmd.model.access;

/**
 * Divides a limited resource among teams, such as the addresses of a shared network (docs/reference/teams/quotas.md, 7.4). Fixed
 * shares would be tiny with many teams, and mostly unused. So a team gets up to two thirds of what the others leave. Pure.
 */
public final class Share {

  private Share() {}

  /** Whether a team that holds this many may take one of those that are free. */
  public static boolean allowsMore(long held, long free) {
    return held < 2 * free;
  }
}
