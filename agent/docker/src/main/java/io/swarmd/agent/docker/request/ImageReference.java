package io.swarmd.agent.docker.request;

import java.util.regex.Pattern;

/**
 * The name of an image, split for a pull.
 *
 * @param text the full name as given
 * @param repository including the registry's host, if set
 * @param version the digest if there is one, else the tag, else {@code latest}
 */
public record ImageReference(String text, String repository, String version) {

  private static final Pattern ID = Pattern.compile("(sha256:)?[0-9a-f]{64}");
  private static final String DIGEST = "sha256:";

  /** @throws IllegalArgumentException if the name is empty */
  public static ImageReference parse(String text) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("image required");
    }
    int at = text.indexOf('@');
    String named = at < 0 ? text : text.substring(0, at);
    int colon = named.indexOf(':', named.lastIndexOf('/') + 1);
    String repository = colon < 0 ? named : named.substring(0, colon);
    String tag = colon < 0 ? "latest" : named.substring(colon + 1);
    return new ImageReference(text, repository, at < 0 ? tag : text.substring(at + 1));
  }

  /** Whether this is the id of a local image, which cannot be pulled. */
  public boolean isId() {
    return ID.matcher(text).matches();
  }

  /** Whether the name always refers to the same content. */
  public boolean isPinned() {
    return version.startsWith(DIGEST);
  }
}
