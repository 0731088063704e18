package io.swarmd.controlapi.listing;

import io.swarmd.api.TaskSpec;
import java.util.Locale;

/** The names of task runtimes in filters (control sheet, section 2). */
public final class Runtimes {

  private Runtimes() {}

  /** Returns the runtime's name; empty when the spec has none. */
  public static String name(TaskSpec spec) {
    return switch (spec.getRuntimeCase()) {
      case CONTAINER -> "container";
      case ATTACHMENT -> "attachment";
      case GENERIC -> spec.getGeneric().getKind().toLowerCase(Locale.ROOT);
      case RUNTIME_NOT_SET -> "";
    };
  }
}
