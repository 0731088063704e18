package io.swarmd.history.segment;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** For managers without a state directory. */
public class MemoryFiles implements SegmentFiles {

  private final Map<String, ByteString> files = new HashMap<>();

  @Override
  public synchronized Map<String, Long> sizes() {
    return files.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, file -> (long) file.getValue().size()));
  }

  @Override
  public synchronized byte[] read(String name, long offset, int maxBytes) {
    ByteString file = files.getOrDefault(name, ByteString.EMPTY);
    ByteString rest = file.substring(Math.clamp(offset, 0, file.size()));
    return rest.substring(0, Math.min(maxBytes, rest.size())).toByteArray();
  }

  @Override
  public synchronized void append(String name, long offset, byte[] data) throws IOException {
    if (files.getOrDefault(name, ByteString.EMPTY).size() != offset) {
      throw new IOException(name + " does not end at " + offset);
    }
    files.merge(name, ByteString.copyFrom(data), ByteString::concat);
  }

  @Override
  public synchronized void delete(String name) {
    files.remove(name);
  }
}
