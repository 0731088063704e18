package io.swarmd.agent.docker.engine;

import io.swarmd.agent.docker.request.ImageReference;

/** The message for an image that is neither local nor available from its registry: Docker's text with a short reason. */
public final class MissingImage {

  private MissingImage() {}

  /** The message, for example {@code No such image: web:1 (registry.example: no such host)}. */
  public static String text(ImageReference image, String reason) {
    return "No such image: " + name(image) + " (" + reason + ")";
  }

  /** The name without the digest that managers add to names with a tag. */
  private static String name(ImageReference image) {
    String named = image.text().contains("@") ? image.text().substring(0, image.text().indexOf('@')) : image.text();
    return !named.equals(image.repository()) ? named : image.isPinned() ? image.text() : named + ":" + image.version();
  }
}
