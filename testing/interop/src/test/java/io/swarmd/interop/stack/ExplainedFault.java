package io.swarmd.interop.stack;

import io.swarmd.interop.stack.Load.Request;
import java.time.Instant;
import java.util.Optional;

/**
 * A fault during a period, which explains failed requests.
 *
 * @param host the affected machine; empty if requests to every machine may fail
 */
public record ExplainedFault(String what, Instant begin, Instant end, Optional<String> host) {

  /** A fault that ends now and affects requests to every machine. */
  public static ExplainedFault everywhere(String what, Instant begin) {
    return new ExplainedFault(what, begin, Instant.now(), Optional.empty());
  }

  /** Whether the request was in progress during the fault. */
  boolean explains(Request request) {
    return request.due().isBefore(end) && request.due().plusMillis(request.millis()).isAfter(begin)
        && host.stream().allMatch(request.host()::equals);
  }
}
