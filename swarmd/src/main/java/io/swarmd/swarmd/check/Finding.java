package io.swarmd.swarmd.check;

/**
 * The result of one check.
 *
 * @param fix what to do; empty if all is well
 */
record Finding(Level level, String subject, String text, String fix) {

  enum Level {
    OK,
    /** The node works, but some feature may not. */
    WARN,
    FAIL
  }

  static Finding ok(String subject, String text) {
    return new Finding(Level.OK, subject, text, "");
  }

  static Finding warn(String subject, String text, String fix) {
    return new Finding(Level.WARN, subject, text, fix);
  }

  static Finding fail(String subject, String text, String fix) {
    return new Finding(Level.FAIL, subject, text, fix);
  }

  String lines() {
    String line = "%-5s %-10s %s".formatted(level == Level.OK ? "ok" : level, subject, text);
    return fix.isEmpty() ? line : line + "\n" + " ".repeat(17) + "Fix: " + fix;
  }
}
