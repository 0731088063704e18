package io.swarmd.interop.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An entry of {@code differential/expected.txt}.
 *
 * @param topic the first cell of its row in the manual's page of differences
 */
record ExpectedDifference(String topic, Pattern pattern) {

  /** The topic of what swarmd does like current Engines, and unlike Engine 20.10. */
  static final String OLD_ENGINE = "Responses that changed since Engine 20.10";

  static List<ExpectedDifference> all() {
    List<ExpectedDifference> all = new ArrayList<>();
    String topic = "";
    for (String line : Resources.lines("expected.txt")) {
      if (line.startsWith(" ")) {
        all.add(new ExpectedDifference(topic, Pattern.compile(line.strip())));
      } else {
        topic = line;
      }
    }
    return all;
  }
}
