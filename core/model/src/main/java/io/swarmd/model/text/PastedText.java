package io.swarmd.model.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Cleans up addresses, tokens, keys and other words that users paste: ignores what a terminal, a mail or a file with Windows'
 * line ends adds. Pure.
 */
public final class PastedText {

  private static final String QUOTES = "\"'`\u2018\u2019\u201a\u201c\u201d\u201e\u00ab\u00bb";
  /** All kinds of blanks, line ends and invisible characters. */
  private static final String INVISIBLE = "[\\p{Z}\\p{C}]++";
  /** The markers that a terminal puts around pasted text, for programs that request them. */
  private static final Pattern PASTE_MARK = Pattern.compile("\u001b\\[20[01]~");
  private static final Pattern AROUND = Pattern.compile("^" + INVISIBLE + "|" + INVISIBLE + "$");
  private static final Pattern INSIDE = Pattern.compile(INVISIBLE);
  private static final Pattern QUOTED = Pattern.compile("[" + QUOTES + "]*([^" + QUOTES + "]*)[" + QUOTES + "]*");
  /** Characters that word processors use in place of a hyphen. */
  private static final Pattern DASH = Pattern.compile("[\u2010-\u2015\u2212]");

  private PastedText() {}

  /** The value without surrounding blanks, line ends and quotes. */
  public static String trimmed(String text) {
    String bare = AROUND.matcher(PASTE_MARK.matcher(text).replaceAll("")).replaceAll("");
    Matcher quoted = QUOTED.matcher(bare);
    return quoted.matches() ? AROUND.matcher(quoted.group(1)).replaceAll("") : bare;
  }

  /** A token or key: also removes blanks and line ends inside. */
  public static String word(String text) {
    return DASH.matcher(INSIDE.matcher(trimmed(text)).replaceAll("")).replaceAll("-");
  }
}
