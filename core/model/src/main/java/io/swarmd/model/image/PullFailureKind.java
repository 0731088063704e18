package io.swarmd.model.image;

import java.util.Locale;
import java.util.regex.Pattern;

/** Classifies why a pull failed, from the error text: Engines report nothing else. Pure. */
public enum PullFailureKind {

  /** Too many requests. */
  LIMIT("toomanyrequests|too many requests|(?<![\\w:./-])429(?![\\w./-])"),
  /** The registry lacks the image, or hides it from this login. Many do not distinguish the two. */
  DENIED("manifest unknown|not found|repository does not exist|name unknown|no such image|denied|invalid reference|unauthorized"
      + "|no basic auth credentials|authentication required|authorization failed|forbidden|no matching manifest"),
  /** It was not reached, or failed itself. */
  OTHER("");

  private final Pattern pattern;

  PullFailureKind(String pattern) {
    this.pattern = Pattern.compile(pattern);
  }

  public static PullFailureKind of(String reason) {
    String text = reason.toLowerCase(Locale.ROOT);
    return LIMIT.pattern.matcher(text).find() ? LIMIT : DENIED.pattern.matcher(text).find() ? DENIED : OTHER;
  }
}
