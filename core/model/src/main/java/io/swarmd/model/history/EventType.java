package io.swarmd.model.history;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The types of events in the history. */
public enum EventType {
  DEPLOY, CRASH, OUTAGE, SCALE, BACKUP, NODE, RUN;

  private final String word = name().toLowerCase(Locale.ROOT);

  /** As in the API and on the command line. */
  public String word() {
    return word;
  }

  public static List<String> words() {
    return Stream.of(values()).map(EventType::word).toList();
  }
}
