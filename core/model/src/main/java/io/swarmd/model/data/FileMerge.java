package io.swarmd.model.data;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.swarmd.api.v1.PackedFile;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a deploy does with one file of a writable directory, as dpkg does with a configuration file
 * (docs/reference/compose-files/deploys.md, 10). Pure.
 */
public enum FileMerge {

  KEEP,
  /** The node's copy is what the last deploy sent, or neither has the file. */
  WRITE,
  /** Both the user and the node have changed it. */
  CONFLICT;

  /** The path of a file that is mounted by itself. */
  public static final String ITSELF = ".";

  /** Takes digests, of which an empty one stands for no file. */
  public static FileMerge of(String wanted, String lastSent, String onNode) {
    if (wanted.equals(lastSent) || wanted.equals(onNode)) {
      return KEEP;
    }
    return onNode.equals(lastSent) ? WRITE : CONFLICT;
  }

  /** The files and links within a directory, by their paths as {@link PackedFiles#escaped} writes them. */
  public static SortedMap<String, PackedFile> files(PackedFile directory) {
    SortedMap<String, PackedFile> files = new TreeMap<>();
    if (directory.hasContent()) {
      files.put(ITSELF, directory);
    }
    for (PackedFile inner : directory.getFolder().getFilesList()) {
      if (inner.hasFolder()) {
        files(inner).forEach((path, file) -> files.put(inner.getName() + "/" + path, file));
      } else {
        files.put(inner.getName(), inner);
      }
    }
    return files;
  }

  public static Map<String, String> digests(PackedFile directory) {
    return new TreeMap<>(Maps.transformValues(files(directory),
        file -> file.hasLink() ? ofLink(file.getLink()) : ofContent(file.getContent().toByteArray())));
  }

  public static String ofLink(String escapedTarget) {
    return "link " + escapedTarget;
  }

  public static String ofContent(byte[] content) {
    return Hashing.sha256().hashBytes(content).toString();
  }
}
