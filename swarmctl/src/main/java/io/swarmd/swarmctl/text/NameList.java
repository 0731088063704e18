package io.swarmd.swarmctl.text;

import java.util.List;
import java.util.stream.Collectors;

/** Joins names into one text, and shortens long lists. */
public final class NameList {

  private static final int MAX_NAMED = 5;

  private NameList() {}

  public static String of(List<String> names) {
    int more = names.size() - MAX_NAMED;
    return names.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")) + (more > 0 ? " and " + more + " more" : "");
  }
}
