package io.swarmd.dockerapi.http;

import java.io.IOException;
import java.util.Set;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Rejects requests that a browser sends for pages of other sites, since it would add its user's client certificate. Other
 * programs send no origin and pass.
 */
public final class CrossOriginGuard extends Handler.Abstract {

  private static final Set<String> OWN = Set.of("same-origin", "none");

  /**
   * Whether a page of another site sent the request. {@code Sec-Fetch-Site} decides if present, as web interfaces forward it from
   * their own pages. Older browsers, and some with web sockets, send only {@code Origin}.
   */
  public static boolean isCrossOrigin(HttpFields headers) {
    String relation = headers.get("Sec-Fetch-Site");
    String site = headers.get(HttpHeader.ORIGIN);
    return relation != null ? !OWN.contains(relation)
        : site != null && !site.replaceFirst("^[a-z]+://", "").equalsIgnoreCase(headers.get(HttpHeader.HOST));
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    if (!isCrossOrigin(request.getHeaders())) {
      return false;
    }
    new Answer(response, Target.of(request).version()).fail(new Failure(403, "a browser sent this request for a page of another "
        + "site: only programs that send neither Origin nor Sec-Fetch-Site are allowed"));
    callback.succeeded();
    return true;
  }
}
