package io.swarmd.model.reason;

import java.util.regex.Pattern;

/** The end of an error that repeats a command or what that has printed. */
public final class QuotedOutput {

  private static final Pattern CONTENT = Pattern.compile(
      "(?s)(?<=unhealthy container|not healthy yet).*|(?<=\\bexec): \".*|(?<=executable file) `.*|(?<=\\bcommand) \".*"
          + "|(?<=" + ReasonCode.DUMP_FAILED + "-?\\d{1,10}): .*");

  private QuotedOutput() {}

  public static String removeFrom(String error) {
    return CONTENT.matcher(error).replaceFirst("");
  }
}
