package io.swarmd.model.image;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Why a pull or a digest lookup failed. Nodes send the name as a reason code (docs/reference/dispatch/images.md, 13.9). Pure. */
public enum PullFailureKind {

  /** Too many requests. */
  LIMIT,
  /** The registry lacks the image, or hides it from this login. Many do not distinguish the two. */
  DENIED,
  /** It was not reached, or failed itself. */
  OTHER;

  private static final String LIMIT_CODES = "toomanyrequests|too many requests|(?<![\\w:./-])429(?![\\w./-])";
  private static final String DENIAL_CODES = "manifest unknown|not found|repository does not exist|name unknown|no such image"
      + "|denied|invalid reference|unauthorized|no basic auth credentials|authentication required|authorization failed|forbidden"
      + "|no matching manifest";
  /** The containerd image store passes on a registry's message without its code. */
  private static final String LIMIT_TEXTS = "|rate limit|(rate|data limit) exceeded";
  private static final String DENIAL_TEXTS = "|token has expired|not authorized|unauthenticated";
  /** URLs and image names may contain any of those words, and a local "permission denied" is not the registry's. */
  private static final Pattern IRRELEVANT = Pattern.compile("dial (tcp|udp).*|(?<!\\S)[^\\s/<]*/\\S*( permission denied)?");

  /**
   * Classifies an error of the local Engine.
   *
   * @param status the Engine's HTTP status, which is 500 for many registry errors, and 200 once a pull has started
   * @param message complete
   */
  public static PullFailureKind of(int status, String message) {
    PullFailureKind byText =
        match(IRRELEVANT.matcher(message).replaceAll(""), LIMIT_CODES + LIMIT_TEXTS, DENIAL_CODES + DENIAL_TEXTS);
    return switch (status) {
      case 429 -> LIMIT;
      case 401, 403, 404 -> byText == LIMIT ? LIMIT : DENIED;
      default -> byText;
    };
  }

  /** Reads the code in a node's report. */
  public static PullFailureKind reported(String code) {
    return Stream.of(values()).filter(kind -> kind.name().equals(code)).findFirst().orElse(OTHER);
  }

  private static PullFailureKind match(String text, String limit, String denial) {
    return contains(text, limit) ? LIMIT : contains(text, denial) ? DENIED : OTHER;
  }

  private static boolean contains(String text, String pattern) {
    return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE).matcher(text).find();
  }
}
