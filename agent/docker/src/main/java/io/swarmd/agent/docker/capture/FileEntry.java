package io.swarmd.agent.docker.capture;

import java.time.Instant;

/**
 * What the file system says about a file, a directory or a link.
 *
 * @param type the letter of {@code find -type}
 * @param inode with its device; equal for hard links
 * @param path relative to the listed directory, as in {@link RawPath}; empty for that directory
 */
record FileEntry(char type, int mode, int user, int group, long size, String inode, Instant changed, Instant modified,
    String path) {

  /** The {@code -printf} format that {@link #parse} reads. */
  static final String FORMAT = "%y %m %U %G %s %D-%i %C@ %T@ %P";
  private static final int FIELDS = 9;

  static FileEntry parse(String line) {
    String[] fields = line.split(" ", FIELDS);
    return new FileEntry(fields[0].charAt(0), Integer.parseInt(fields[1], 8), Integer.parseUnsignedInt(fields[2]),
        Integer.parseUnsignedInt(fields[3]), Long.parseLong(fields[4]), fields[5], time(fields[6]), time(fields[7]), fields[8]);
  }

  /** find prints ten digits after the point. */
  private static Instant time(String text) {
    int point = text.indexOf('.');
    return Instant.ofEpochSecond(Long.parseLong(text, 0, point, 10), Long.parseLong(text, point + 1, point + 10, 10));
  }

  boolean isDirectory() {
    return type == 'd';
  }

  boolean isRegularFile() {
    return type == 'f';
  }

  boolean isLink() {
    return type == 'l';
  }

  boolean isPipe() {
    return type == 'p';
  }

  String parent() {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  /** The same entry with a key that no file on the disk has. */
  FileEntry kept() {
    return new FileEntry(type, mode, user, group, size, "kept-" + inode, changed, modified, path);
  }

  /** Inode numbers are reused, also for files of another type. */
  String key() {
    return type + inode;
  }
}
