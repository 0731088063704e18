package io.swarmd.faults.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The objects of a Java process that survive a full garbage collection. */
record LiveHeap(Map<String, Long> bytesByClass) {

  private static final Pattern ROW = Pattern.compile("^\\s*\\d+:\\s+\\d+\\s+(\\d+)\\s+(\\S+)", Pattern.MULTILINE);
  private static final double MIB = 1 << 20;
  private static final int SHOWN_CLASSES = 25;

  static LiveHeap of(long pid) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    try {
      Process process = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram").redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(output).containsPattern(ROW);
      return new LiveHeap(ROW.matcher(output).results()
          .collect(Collectors.toMap(row -> row.group(2), row -> Long.parseLong(row.group(1)), Long::sum)));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  double mebibytes() {
    return bytesByClass.values().stream().mapToLong(Long::longValue).sum() / MIB;
  }

  /** The entries of the Raft log are byte arrays. Specs that stay in memory also have objects of other classes. */
  double mebibytesWithoutByteArrays() {
    return mebibytes() - bytesByClass.get("[B") / MIB;
  }

  /** A table of the classes that have grown most. */
  String growthSince(LiveHeap earlier) {
    return bytesByClass.entrySet().stream()
        .map(row -> Map.entry(row.getKey(), row.getValue() - earlier.bytesByClass.getOrDefault(row.getKey(), 0L)))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder())).limit(SHOWN_CLASSES)
        .map(row -> String.format(Locale.ROOT, "%+,14d bytes  %s%n", row.getValue(), row.getKey())).collect(Collectors.joining());
  }
}
