package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * An absolute path whose names need not be valid in any encoding.
 *
 * @param bytes has one byte in each character
 */
record RawPath(String bytes) {

  static RawPath of(Path path) {
    return new RawPath(new String(path.toAbsolutePath().toString().getBytes(UTF_8), ISO_8859_1));
  }

  /** @param relative empty for this path */
  RawPath resolve(String relative) {
    return relative.isEmpty() ? this : new RawPath(bytes + "/" + relative);
  }

  byte[] toBytes() {
    return bytes.getBytes(ISO_8859_1);
  }

  /** Only a URI passes arbitrary bytes to Java's file API. */
  Path toPath() {
    if (CharMatcher.ascii().matchesAllOf(bytes)) {
      return Path.of(bytes);
    }
    StringBuilder uri = new StringBuilder("file://");
    for (byte next : toBytes()) {
      if (next == '/' || (next > 0 && Character.isLetterOrDigit(next))) {
        uri.append((char) next);
      } else {
        uri.append('%').append(HexFormat.of().toHexDigits(next));
      }
    }
    return Path.of(URI.create(uri.toString()));
  }
}
