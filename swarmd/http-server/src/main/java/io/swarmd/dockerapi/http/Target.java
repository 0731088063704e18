package io.swarmd.dockerapi.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.server.Request;

/**
 * The version and path of a request.
 *
 * @param path without the version
 */
public record Target(ApiVersion version, String path) {

  private static final Pattern VERSIONED = Pattern.compile("/v([0-9][0-9.]*)(/.*)");

  public static Target of(Request request) {
    return of(request.getHttpURI().getPath());
  }

  /** @param path with or without a version; without one the newest applies */
  public static Target of(String path) {
    Matcher versioned = VERSIONED.matcher(path);
    return versioned.matches() ? new Target(ApiVersion.parse(versioned.group(1)), versioned.group(2))
        : new Target(ApiVersion.NEWEST, path);
  }
}
