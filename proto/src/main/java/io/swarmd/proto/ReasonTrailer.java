package io.swarmd.proto;

import io.grpc.Metadata;
import io.grpc.Status;

/** Carries the reason code of a failed call (docs/reference/wire.md, 4). An empty code means that there is none. */
public final class ReasonTrailer {

  public static final Metadata.Key<String> KEY = Metadata.Key.of("swarmd-reason", Metadata.ASCII_STRING_MARSHALLER);

  private ReasonTrailer() {}

  public static Metadata of(String code) {
    Metadata trailers = new Metadata();
    trailers.put(KEY, code);
    return trailers;
  }

  /** @param failure may be null, like the cause of a status */
  public static String read(Throwable failure) {
    Metadata trailers = failure == null ? null : Status.trailersFromThrowable(failure);
    return trailers != null && trailers.containsKey(KEY) ? trailers.get(KEY) : "";
  }
}
