package io.swarmd.agent.docker.engine;

import io.swarmd.model.image.PullFailureKind;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A failed pull or digest lookup (docs/reference/dispatch/images.md, 13.9). Pure.
 *
 * @param text the cause for users, without the text that Engines wrap it in; never empty
 */
public record PullFailure(PullFailureKind kind, String text) {

  /** The host and the result of a request. Other URLs are links in a registry's message. */
  private static final Pattern REQUEST =
      Pattern.compile("(?:Get|Head|Post|request to|status code) \"?https?://([^/\"\\s]+)\\S*: (.+)");
  private static final Pattern NETWORK_ERROR = Pattern.compile("(dial|read|write|proxyconnect) tcp|x509: ");
  private static final Pattern WRAPPER = Pattern.compile("^(unknown: |failed to resolve reference \"\\S+\": )+"
      + "|error from registry: |: denied: requested access to the resource is denied$|(?<=not found): manifest unknown$");
  private static final Pattern REPETITION = Pattern.compile("(: [^:]+)\\1$");
  private static final int MAX_LENGTH = 300;

  public static PullFailure of(RuntimeException failure) {
    return failure instanceof EngineRefusal refusal ? of(refusal.status(), refusal.answer())
        : of(HttpURLConnection.HTTP_OK, Objects.toString(failure.getMessage(), ""));
  }

  static PullFailure of(int status, String message) {
    PullFailureKind kind = PullFailureKind.of(status, message);
    String cause = cause(message.replaceAll("[\\s\\p{Cc}]+", " ").strip());
    return new PullFailure(kind, cause.isEmpty() ? "the Engine gave no reason" : truncate(cause));
  }

  private static String cause(String message) {
    String text = WRAPPER.matcher(REPETITION.matcher(message).replaceFirst("$1")).replaceAll("");
    Matcher request = REQUEST.matcher(text);
    if (!request.find()) {
      return text;
    }
    String result = request.group(2);
    String last = result.replaceFirst(".*: ", "");
    boolean timedOut = last.contains("imeout") || last.contains("deadline exceeded");
    return request.group(1) + ": " + (timedOut ? "no answer" : NETWORK_ERROR.matcher(result).find() ? last : result);
  }

  /** The cause may be at either end. */
  private static String truncate(String text) {
    return text.length() <= MAX_LENGTH ? text
        : text.substring(0, MAX_LENGTH / 2) + "..." + text.substring(text.length() - MAX_LENGTH / 2);
  }
}
