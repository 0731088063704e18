package io.swarmd.compose.form;

/** Permission bits of a file. */
public record FileMode(int bits) {

  /** Text is octal, with or without the leading zero. */
  static FileMode parse(String text) {
    try {
      return new FileMode(Integer.parseInt(text, 8));
    } catch (NumberFormatException failure) {
      throw new IllegalArgumentException("must be permissions in octal, not \"" + text + "\": write them as 0440", failure);
    }
  }

  @Override
  public String toString() {
    return "0" + Integer.toOctalString(bits);
  }
}
