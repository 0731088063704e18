package io.swarmd.dockerapi.compat;

import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Failure;
import java.util.Optional;

/** The range of API versions that an Engine accepts. */
public record AcceptedVersions(ApiVersion oldest, ApiVersion newest) {

  /** The first version whose Engines reject old clients, and the oldest version they still accept. */
  private static final ApiVersion STRICT = new ApiVersion(1, 52);
  private static final ApiVersion OLDEST_OF_STRICT = new ApiVersion(1, 44);

  /** @param oldest as reported by the Engine; without it, the oldest that all Engines with this newest version accept */
  public static AcceptedVersions of(Optional<ApiVersion> oldest, ApiVersion newest) {
    return new AcceptedVersions(oldest.orElse(newest.compareTo(STRICT) < 0 ? ApiVersion.OLDEST : OLDEST_OF_STRICT), newest);
  }

  /**
   * Translates a call to the closest version that the Engine accepts.
   *
   * @throws Failure when the Engine would do something else than the client means
   */
  public EngineCall translate(EngineCall call) {
    return call.version().compareTo(newest) > 0 ? OlderEngine.translate(call, newest) : OlderClient.translate(call, oldest);
  }
}
