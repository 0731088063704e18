package io.swarmd.model.stack;

import java.util.Set;

/** Compares the responses of two versions, or of a task and a restored copy of it. Pure. */
public final class HttpStatuses {

  public static final int SERVER_ERROR = 500;
  private static final int CLIENT_ERROR = 400;

  /** A probe each second may exceed a rate limit, which shows that the program works. */
  private static final int TOO_MANY_REQUESTS = 429;

  private static final Set<Integer> NOT_YET = Set.of(502, 503, 504);

  private HttpStatuses() {}

  /** @param status 0 without a response */
  public static boolean isSuccess(int status) {
    return status > 0 && status < CLIENT_ERROR;
  }

  /** Whether it says that the server is starting. */
  public static boolean isNotYet(int status) {
    return NOT_YET.contains(status);
  }

  /** @param before 0 allows all below 500 */
  public static boolean isNoWorse(int status, int before) {
    return status < (isSuccess(before) ? CLIENT_ERROR : SERVER_ERROR) || status == TOO_MANY_REQUESTS;
  }
}
