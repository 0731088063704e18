package io.swarmd.compose.problem;

/**
 * Where something stands in the user's files.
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
