package io.swarmd.model.reason;

/** Ties fields to the text that they describe. An older release replaces the text, and copies the fields without knowing them. */
final class TextHash {

  private TextHash() {}

  /** Covers only what viewers may read: the hash is visible to them, and must match the text that they get. */
  static int of(String text) {
    return QuotedOutput.removeFrom(text).hashCode();
  }
}
