package io.swarmd.dockerapi.http;

import java.time.Duration;

/**
 * Limits for clients.
 *
 * @param connections over all listeners
 * @param request how long a client may take to send a request; also the idle timeout of connections
 * @param stalled how long a client may pause while it reads a long response or sends a long request: people read logs page by
 *     page
 */
public record Limits(int connections, Duration request, Duration stalled) {

  public static final Limits USUAL = new Limits(1000, Duration.ofMinutes(1), Duration.ofHours(1));
}
