package io.swarmd.agent.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.TreeMap;

/**
 * A file's extended attributes of all namespaces, including its ACLs. Java has only the user namespace. Links are not followed.
 * Paths, names and values are bytes, one in each character.
 */
public final class ExtendedAttributes {

  private static final NativeFunction LIST = new NativeFunction("llistxattr");
  private static final NativeFunction GET = new NativeFunction("lgetxattr");
  private static final NativeFunction SET = new NativeFunction("lsetxattr");
  private static final NativeFunction REMOVE = new NativeFunction("lremovexattr");
  /** The kernel's limit for a list, and for a value. */
  private static final int MAX_BYTES = 64 << 10;
  private static final int ENOTSUP = 95;

  private ExtendedAttributes() {}

  public static Map<String, String> read(String path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long file = terminated(path, arena);
      int needed = LIST.call(file, 0, 0).orError();
      if (needed == -ENOTSUP || SystemCalls.require(needed, "list the attributes of " + path) == 0) {
        return Map.of();
      }
      MemorySegment buffer = arena.allocate(MAX_BYTES);
      Map<String, String> attributes = new TreeMap<>();
      for (String name : text(buffer, LIST.call(file, buffer.address(), MAX_BYTES), path).split("\0", -1)) {
        if (!name.isEmpty()) {
          attributes.put(name, text(buffer, GET.call(file, terminated(name, arena), buffer.address(), MAX_BYTES), path));
        }
      }
      return attributes;
    }
  }

  public static void write(String path, String name, String value) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int result = SET.call(terminated(path, arena), terminated(name, arena), terminated(value, arena), value.length()).orError();
      SystemCalls.require(result, "set the attribute " + name + " of " + path);
    }
  }

  public static void remove(String path, String name) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      SystemCalls.require(REMOVE.call(terminated(path, arena), terminated(name, arena)).orError(),
          "remove the attribute " + name + " of " + path);
    }
  }

  private static long terminated(String bytes, Arena arena) {
    return arena.allocateFrom(ValueLayout.JAVA_BYTE, (bytes + "\0").getBytes(ISO_8859_1)).address();
  }

  private static String text(MemorySegment buffer, NativeFunction.Result length, String path) throws IOException {
    int bytes = SystemCalls.require(length.orError(), "read the attributes of " + path);
    return new String(buffer.asSlice(0, bytes).toArray(ValueLayout.JAVA_BYTE), ISO_8859_1);
  }
}
