package io.swarmd.swarmctl.text;

import io.swarmd.model.resource.Amounts;
import io.swarmd.model.text.PastedText;
import java.util.Optional;

/** Parses amounts of memory and CPUs (control sheet, 18.2). */
public final class Sizes {

  private Sizes() {}

  /** Parses memory such as {@code 512m}, in steps of 1024; empty when the text is invalid. */
  public static Optional<Long> parseBytes(String text) {
    return Amounts.parseBytes(PastedText.trimmed(text));
  }

  /** Parses CPUs, a decimal number or a fraction; returns billionths. */
  public static long parseCpus(String typed) {
    return Amounts.parseCpus(PastedText.trimmed(typed));
  }
}
