package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Reads and writes lists of entries, which are sorted by path and may be larger than the heap. Each ends with a zero byte. */
final class ListingFile {

  private static final int BUFFER_BYTES = 64 << 10;

  private ListingFile() {}

  /** Takes the entries that two lists have for one path. At least one is present. */
  interface Pair<A, B> {
    void accept(String path, Optional<A> left, Optional<B> right) throws IOException;
  }

  /** Reads one entry ahead. */
  static final class Reader<T> implements Closeable {

    private final InputStream input;
    private final Function<String, T> parser;
    private final Function<T, String> pathOf;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private Optional<T> next = Optional.empty();
    private String path = "";

    /** A missing file is an empty list. */
    Reader(Path file, Function<String, T> parser, Function<T, String> pathOf) throws IOException {
      this.input = Files.exists(file) ? Files.newInputStream(file) : InputStream.nullInputStream();
      this.parser = parser;
      this.pathOf = pathOf;
      advance();
    }

    /** Empty at the end. */
    Optional<T> take() throws IOException {
      Optional<T> taken = next;
      String takenPath = path;
      // A directory that changes while it is read may list a name twice.
      do {
        advance();
      } while (next.isPresent() && path.equals(takenPath));
      return taken;
    }

    private void advance() throws IOException {
      next = readLine().map(parser);
      path = next.map(pathOf).orElse("");
    }

    private Optional<String> readLine() throws IOException {
      String begun = "";
      while (true) {
        int start = position;
        while (position < limit && buffer[position] != 0) {
          position++;
        }
        String part = new String(buffer, start, position - start, ISO_8859_1);
        if (position < limit) {
          position++;
          return Optional.of(begun.concat(part));
        }
        begun = begun.concat(part);
        position = 0;
        limit = Math.max(0, input.read(buffer));
        if (limit == 0) {
          return Optional.empty();
        }
      }
    }

    @Override
    public void close() throws IOException {
      input.close();
    }
  }

  static Reader<CopiedEntry> read(Path file, UnaryOperator<CopiedEntry> adjust) throws IOException {
    return new Reader<>(file, line -> adjust.apply(CopiedEntry.parse(line)), copied -> copied.entry().path());
  }

  static OutputStream create(Path file) throws IOException {
    return new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES);
  }

  static void write(CopiedEntry entry, OutputStream file) throws IOException {
    file.write(entry.line().getBytes(ISO_8859_1));
    file.write(0);
  }

  /** Visits each directory before its contents. */
  static <A, B> void merge(Reader<A> left, Reader<B> right, Pair<A, B> visitor) throws IOException {
    while (left.next.isPresent() || right.next.isPresent()) {
      boolean takesLeft = left.next.isPresent() && (right.next.isEmpty() || left.path.compareTo(right.path) <= 0);
      boolean takesRight = right.next.isPresent() && (!takesLeft || left.path.equals(right.path));
      String path = takesLeft ? left.path : right.path;
      visitor.accept(path, takesLeft ? left.take() : Optional.empty(), takesRight ? right.take() : Optional.empty());
    }
  }
}
