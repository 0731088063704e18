package io.swarmd.compose.problem;

/**
 * A position in a Compose file.
 *
 * @param file the file name for messages
 * @param line 1-based; 0 means the whole file
 */
public record Place(String file, int line) {

  @Override
  public String toString() {
    return line == 0 ? file : file + ":" + line;
  }
}
