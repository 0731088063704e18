package io.swarmd.compose.problem;

/**
 * A position in a Compose file.
 *
 * @param file as messages name it
 * @param line from 1 on; 0 stands for the whole file
 */
public record Place(String file, int line) {

  @Override
  public String toString() {
    return line == 0 ? file : file + ":" + line;
  }
}
