package io.swarmd.gossip.networkdb;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/** The names of members. A name is used only until the program ends, because others remember the messages sent under it. */
public final class Names {

  /** Engine names have only the digits. */
  private static final String PREFIX = "swarmd-";
  private static final int DIGITS = 12;

  private Names() {}

  public static String generate(RandomGenerator random) {
    return PREFIX + HexFormat.of().toHexDigits(random.nextLong(), DIGITS);
  }

  static boolean isEngine(String name) {
    return !name.startsWith(PREFIX);
  }
}
