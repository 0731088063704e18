package io.swarmd.agent.usage;

import io.swarmd.api.v1.TaskCounters;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the kernel's counter files. Any of them may vanish at any moment, so a missing one is not an error. */
public final class KernelFiles {

  public static final KernelFiles OF_MACHINE = new KernelFiles(Path.of("/proc"), Path.of("/sys/fs/cgroup"), KernelFiles::text);

  /** In a line of {@code net/dev}, after the name of the interface. */
  private static final int RECEIVED_COLUMN = 0;
  private static final int SENT_COLUMN = 8;
  private static final int BUFFER_BYTES = 2048;

  private final Path proc;
  private final Path cgroups;
  private final Function<Path, String> reader;

  KernelFiles(Path proc, Path cgroups, Function<Path, String> reader) {
    this.proc = proc;
    this.cgroups = cgroups;
    this.reader = reader;
  }

  /** Empty if the file cannot be read. Names of processes can have any bytes, so this is not UTF-8. */
  static String text(Path file) {
    try (InputStream bytes = new FileInputStream(file.toFile())) {
      // readAllBytes would ask for size and position first, which these files do not have.
      byte[] buffer = new byte[BUFFER_BYTES];
      String first = new String(buffer, 0, bytes.readNBytes(buffer, 0, BUFFER_BYTES), StandardCharsets.ISO_8859_1);
      return first.length() < BUFFER_BYTES ? first : first + new String(bytes.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException gone) {
      return "";
    }
  }

  Path cgroups() {
    return cgroups;
  }

  String read(Path file) {
    return reader.apply(file);
  }

  String ofMachine(String name) {
    return read(proc.resolve(name));
  }

  String ofProcess(long pid, String name) {
    return read(proc.resolve(pid + "/" + name));
  }

  List<Long> processes() {
    return numbers(names(proc));
  }

  static Stream<String> names(Path directory) {
    return Stream.ofNullable(directory.toFile().list()).flatMap(Stream::of);
  }

  static List<Long> numbers(Stream<String> words) {
    return words.map(KernelFiles::number).filter(OptionalLong::isPresent).map(OptionalLong::getAsLong).toList();
  }

  static OptionalLong number(String text) {
    String digits = text.strip();
    if (digits.isEmpty() || !Character.isDigit(digits.charAt(0))) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(Long.parseLong(digits));
    } catch (NumberFormatException other) {
      return OptionalLong.empty();
    }
  }

  /** The number in the line that begins with this name, as in {@code inactive_file 4096} or {@code VmRSS: 12 kB}. */
  static OptionalLong value(String text, String name) {
    for (int at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
      if (at == 0 || text.charAt(at - 1) == '\n') {
        int end = text.indexOf('\n', at);
        String rest = text.substring(at + name.length(), end < 0 ? text.length() : end);
        if (!rest.isEmpty() && Character.isWhitespace(rest.charAt(0))) {
          return number(rest.replace("kB", ""));
        }
      }
    }
    return OptionalLong.empty();
  }

  /** Adds the traffic of all interfaces that a process sees, but for the loopback. */
  void addNetwork(long pid, TaskCounters.Builder counters) {
    for (String line : ofProcess(pid, "net/dev").lines().toList()) {
      int colon = line.lastIndexOf(':');
      if (colon > 0 && !line.substring(0, colon).strip().equals("lo")) {
        List<Long> columns = numbers(Stream.of(line.substring(colon + 1).split(" ", -1)));
        if (columns.size() > SENT_COLUMN) {
          counters.setReceivedBytes(counters.getReceivedBytes() + columns.get(RECEIVED_COLUMN));
          counters.setSentBytes(counters.getSentBytes() + columns.get(SENT_COLUMN));
        }
      }
    }
  }
}
