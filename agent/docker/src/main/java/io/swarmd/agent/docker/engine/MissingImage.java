package io.swarmd.agent.docker.engine;

import io.swarmd.agent.docker.request.ImageReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The message for an image that is neither local nor available from its registry: Docker's text with a short reason. Registries
 * and Engines both wrap the reason in further text, which is removed here.
 */
public final class MissingImage {

  private static final Pattern HOST = Pattern.compile("https?://([^/\"\\s]+)");
  private static final Pattern REPETITION = Pattern.compile("(: [^:]+)\\1$");
  private static final String SEPARATOR = ": ";

  private MissingImage() {}

  /** The message, for example {@code No such image: web:1 (registry.example: no such host)}. */
  public static String text(ImageReference image, String errorMessage) {
    return textWith(image, reason(errorMessage));
  }

  /** The same with a reason that is short already. */
  public static String textWith(ImageReference image, String reason) {
    return "No such image: " + name(image) + " (" + reason + ")";
  }

  /** The name without the digest that managers add to names with a tag. */
  private static String name(ImageReference image) {
    String named = image.text().contains("@") ? image.text().substring(0, image.text().indexOf('@')) : image.text();
    return !named.equals(image.repository()) ? named : image.isPinned() ? image.text() : named + ":" + image.version();
  }

  /** If the registry could not be reached, the reason is at the end of the message; if it answered, at the beginning. */
  public static String reason(String errorMessage) {
    String text = REPETITION.matcher(errorMessage.strip()).replaceFirst("$1");
    Matcher host = HOST.matcher(text);
    String last = text.substring(text.lastIndexOf(SEPARATOR) < 0 ? 0 : text.lastIndexOf(SEPARATOR) + SEPARATOR.length());
    if (host.find()) {
      boolean timedOut = last.contains("imeout") || last.contains("deadline exceeded");
      return host.group(1) + SEPARATOR + (timedOut ? "no answer" : last);
    }
    String first = text.split(SEPARATOR, 2)[0];
    return first.contains(" ") ? first : text;
  }
}
