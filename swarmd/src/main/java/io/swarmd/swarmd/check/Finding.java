package io.swarmd.swarmd.check;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/**
 * The result of one check.
 *
 * @param fix what to do; empty if all is well
 * @param peer the address of the node that overlay traffic does not reach, or empty
 */
record Finding(Level level, String subject, String text, String fix, String peer) {

  Finding(Level level, String subject, String text, String fix) {
    this(level, subject, text, fix, "");
  }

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

  Finding withPeer(String address) {
    return new Finding(level, subject, text, fix, address);
  }

  /** {@code swarmctl} decides by the level, the subject and the peer. */
  String json() {
    return JsonNodeFactory.instance.objectNode().put("level", level.name()).put("subject", subject).put("text", text)
        .put("fix", fix).put("peer", peer).toString();
  }

  String lines() {
    String line = "%-5s %-10s %s".formatted(level == Level.OK ? "ok" : level, subject, text);
    return fix.isEmpty() ? line : line + "\n" + " ".repeat(17) + "Fix: " + fix;
  }
}
