package io.swarmd.agent.docker.capture;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the file system says about a file, a directory or a link. Most entries of a pass are only compared, so the fields are
 * parsed when they are needed.
 *
 * @param line in the {@link #FORMAT}, with one byte in each character
 */
record FileEntry(String line) {

  /** For the {@code -printf} of GNU find. */
  static final String FORMAT = "%y %n %m %U %G %s %D-%i %C@ %T@ %P";

  private enum Field { TYPE, LINKS, MODE, USER, GROUP, SIZE, INODE, CHANGED, MODIFIED, PATH }

  private static final List<Field> FIELDS = List.of(Field.values());

  /** The position of the path among the fields, counted from 1. */
  static final int PATH_FIELD = FIELDS.size();

  /** For a private file that the original lacks, with the owner of its directory. */
  static FileEntry ofAddedFile(String path, long size, FileEntry directory) {
    String time = directory.field(Field.MODIFIED);
    return new FileEntry(String.join(" ", "f 1 600", directory.field(Field.USER), directory.field(Field.GROUP),
        Long.toString(size), "0-0", time, time, path));
  }

  private int start(Field field) {
    int at = 0;
    for (int skipped = 0; FIELDS.get(skipped) != field; skipped++) {
      at = line.indexOf(' ', at) + 1;
    }
    return at;
  }

  private String field(Field field) {
    int start = start(field);
    return line.substring(start, line.indexOf(' ', start));
  }

  /** The letter of {@code find -type}. */
  char type() {
    return line.charAt(0);
  }

  boolean isDirectory() {
    return type() == 'd';
  }

  boolean isRegularFile() {
    return type() == 'f';
  }

  boolean isLink() {
    return type() == 'l';
  }

  boolean isPipe() {
    return type() == 'p';
  }

  /** The number of its names. */
  int links() {
    return line.startsWith(" 1 ", 1) ? 1 : Integer.parseInt(field(Field.LINKS));
  }

  int mode() {
    return Integer.parseInt(field(Field.MODE), 8);
  }

  int user() {
    return Integer.parseUnsignedInt(field(Field.USER));
  }

  int group() {
    return Integer.parseUnsignedInt(field(Field.GROUP));
  }

  long size() {
    return Long.parseLong(field(Field.SIZE));
  }

  /** With its device; equal for hard links. */
  String inode() {
    return field(Field.INODE);
  }

  Instant changed() {
    return time(field(Field.CHANGED));
  }

  Instant modified() {
    return time(field(Field.MODIFIED));
  }

  /** find prints ten digits after the point. */
  private static Instant time(String text) {
    int point = text.indexOf('.');
    return Instant.ofEpochSecond(Long.parseLong(text, 0, point, 10), Long.parseLong(text, point + 1, point + 10, 10));
  }

  /** Relative to the listed directory, as in {@link RawPath}; empty for that directory. */
  String path() {
    return line.substring(start(Field.PATH));
  }

  /** Whether a backup has the same of both, apart from their contents and attributes. */
  boolean looksLike(FileEntry other) {
    return line.equals(other.line) || (type() == other.type() && (isDirectory() || size() == other.size())
        && Stream.of(Field.MODE, Field.USER, Field.GROUP, Field.MODIFIED)
            .allMatch(field -> field(field).equals(other.field(field))));
  }

  boolean hasInode(long device, long number) {
    return inode().equals(Long.toUnsignedString(device) + "-" + Long.toUnsignedString(number));
  }
}
