package io.swarmd.dockerapi.cluster;

import io.swarmd.api.Version;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;

/** Reads the version of the object that a client wants to change, for optimistic locking. */
public final class ObjectVersion {

  private ObjectVersion() {}

  /** @throws Failure when the request has no version */
  public static Version of(Call call, String kind) {
    String text = call.text("version");
    try {
      return Version.newBuilder().setIndex(Long.parseUnsignedLong(text)).build();
    } catch (NumberFormatException none) {
      throw Failure.invalid("invalid " + kind + " version '" + text + "': strconv.ParseUint: parsing \"" + text
          + "\": invalid syntax");
    }
  }
}
