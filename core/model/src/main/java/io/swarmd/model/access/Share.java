package io.swarmd.model.access;

/**
 * How teams share what is limited, such as the addresses of a common network (teams sheet, 7.4). A fixed part for each would be
 * tiny with many teams, and mostly unused. So a team gets up to two thirds of what the others leave. Pure.
 */
public final class Share {

  private Share() {}

  /** Whether a team that holds this many may take one of those that are free. */
  public static boolean allowsMore(long held, long free) {
    return held < 2 * free;
  }
}
