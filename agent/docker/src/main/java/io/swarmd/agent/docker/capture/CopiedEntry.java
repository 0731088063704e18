package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.roaringbitmap.RoaringBitmap;

/**
 * An entry as a copy has it, or will have it once its round is applied.
 *
 * @param settled whether any later write to the original changes the entry
 * @param hasBase whether the kept copy has a file at this path, of which the round stages only blocks
 * @param staged the number of its file in the round; 0 if it has none
 * @param blocks those that the staged file replaces in the base, serialized
 * @param linkTo the path of an earlier entry with the same inode; else empty
 * @param attributes its extended attributes, serialized
 */
record CopiedEntry(boolean settled, boolean hasBase, long staged, String blocks, String linkTo, String attributes,
    FileEntry entry) {

  private static final int FIELDS = 6;

  static CopiedEntry parse(String line) {
    String[] fields = line.split(" ", FIELDS);
    return new CopiedEntry(fields[0].charAt(0) == 's', fields[0].charAt(1) == 'b', Long.parseLong(fields[1]), fields[2],
        decoded(fields[3]), fields[4], new FileEntry(fields[5]));
  }

  String line() {
    return String.join(" ", (settled ? "s" : "-")
        + (hasBase ? "b" : "-"), Long.toString(staged), blocks, encoded(linkTo), attributes,
        entry.line());
  }

  /** As the next round finds it. */
  CopiedEntry applied() {
    return new CopiedEntry(settled, hasOwnContents(), 0, "", linkTo, attributes, entry);
  }

  boolean hasOwnContents() {
    return entry.isRegularFile() && linkTo.isEmpty();
  }

  static String serialized(Map<String, String> attributes) {
    return attributes.entrySet().stream().map(each -> encoded(each.getKey()) + ":" + encoded(each.getValue()))
        .collect(Collectors.joining(","));
  }

  Map<String, String> attributesByName() {
    Map<String, String> all = new TreeMap<>();
    for (String attribute : attributes.isEmpty() ? new String[0] : attributes.split(",", -1)) {
      int colon = attribute.indexOf(':');
      all.put(decoded(attribute.substring(0, colon)), decoded(attribute.substring(colon + 1)));
    }
    return all;
  }

  static String serialized(RoaringBitmap blocks) {
    if (blocks.isEmpty()) {
      return "";
    }
    blocks.runOptimize();
    ByteBuffer bytes = ByteBuffer.allocate(blocks.serializedSizeInBytes());
    blocks.serialize(bytes);
    return Base64.getEncoder().encodeToString(bytes.array());
  }

  RoaringBitmap stagedBlocks() throws IOException {
    RoaringBitmap set = new RoaringBitmap();
    if (!blocks.isEmpty()) {
      set.deserialize(ByteBuffer.wrap(Base64.getDecoder().decode(blocks)));
    }
    return set;
  }

  private static String encoded(String bytes) {
    return bytes.isEmpty() ? "" : Base64.getEncoder().encodeToString(bytes.getBytes(ISO_8859_1));
  }

  private static String decoded(String text) {
    return text.isEmpty() ? "" : new String(Base64.getDecoder().decode(text), ISO_8859_1);
  }
}
