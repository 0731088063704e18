package io.swarmd.model.text;

/** Aborts a match with runaway backtracking. Nothing else can stop its thread. */
public final class LimitedText implements CharSequence {

  private final String text;
  private int stepsLeft;

  /** @param steps reads after which {@link #charAt} throws {@link IllegalStateException} */
  public LimitedText(String text, int steps) {
    this.text = text;
    this.stepsLeft = steps;
  }

  @Override
  public char charAt(int index) {
    if (--stepsLeft < 0) {
      throw new IllegalStateException("a regular expression takes too long");
    }
    return text.charAt(index);
  }

  @Override
  public int length() {
    return text.length();
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return text.subSequence(start, end);
  }

  @Override
  public String toString() {
    return text;
  }
}
