package io.swarmd.web.entry;

import io.swarmd.api.Annotations;
import io.swarmd.api.Meta;

/** A secret or config as JSON: its name and when it was created, never its data. */
public final class NamedEntry {

  private NamedEntry() {}

  public static String of(Annotations annotations, Meta meta) {
    return Entry.of(annotations).time("made", meta.getCreatedAt()).toString();
  }
}
