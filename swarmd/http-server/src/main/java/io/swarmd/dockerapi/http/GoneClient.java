package io.swarmd.dockerapi.http;

import java.io.IOException;
import java.time.Duration;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Detects that a client disconnects during its request. A server that only writes would notice with its next byte, which may be
 * hours later.
 *
 * @param stalled how long a read or write may block
 */
public record GoneClient(Request request, Duration stalled) implements Reply.Client {

  private static final int SPACE = 512;

  /** Lets the connection be idle for any time. A read or write that blocks still times out. */
  public void stay() {
    request.addIdleTimeoutListener(timeout -> false);
    endPoint().setIdleTimeout(stalled.toMillis());
  }

  private EndPoint endPoint() {
    return request.getConnectionMetaData().getConnection().getEndPoint();
  }

  @Override
  public void onGone(Runnable action) {
    stay();
    watch(endPoint(), action);
  }

  private static void watch(EndPoint endPoint, Runnable action) {
    endPoint.tryFillInterested(Callback.from(() -> discardInput(endPoint, action), failure -> action.run()));
  }

  /** Discards what a client sends during a response. The connection closes after the response, so the client notices. */
  private static void discardInput(EndPoint endPoint, Runnable action) {
    try {
      if (endPoint.fill(BufferUtil.allocate(SPACE)) >= 0) {
        watch(endPoint, action);
        return;
      }
    } catch (IOException broken) {
      endPoint.close(broken);
    }
    action.run();
  }
}
