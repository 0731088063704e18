package io.swarmd.agent.docker.data;

import io.swarmd.identity.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records how far each run has come in replacing a home's files (docs/reference/volume-backups.md, "The swap").
 * A change is on disk when its call returns.
 *
 * @param directory the Engine's directory of a volume
 */
record SwapJournal(Path directory) {

  private static final int MAX_LINES = 100;

  /** The names are stored, in lower case. */
  enum Phase {
    /** The files are unchanged. */
    NEW,
    /** The spare has a copy of the old files, and the home any part of the old or the new ones. */
    REPLACING,
    /** The home has the new files. */
    REPLACED,
    /** The spare has the old files as its own, too. */
    SWAPPED,
    /** The home has the old files, and keeps them. */
    ABORTED
  }

  /** @param error why it was aborted; may be empty */
  record Entry(String run, Phase phase, String error) {

    private static Entry of(String line) {
      String[] words = line.split(" ", 3);
      return new Entry(words[1], Phase.valueOf(words[0].toUpperCase(Locale.ROOT)), words.length > 2 ? words[2] : "");
    }

    private String line() {
      return (phase.name().toLowerCase(Locale.ROOT) + " " + run + " " + error).replaceAll("\\s+", " ").strip();
    }
  }

  private Path file() {
    return directory.resolve("swarmd-restores");
  }

  List<Entry> entries() throws IOException {
    try {
      return Files.readAllLines(file()).stream().map(Entry::of).toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  Entry of(String run) throws IOException {
    Optional<Entry> entry = entries().stream().filter(each -> each.run().equals(run)).reduce((_, later) -> later);
    // A node may be upgraded in the middle of a run, whose phase 0.7 has stored in a file of its own.
    Path ownFile = directory.resolve("swarmd-restore-" + run);
    if (entry.isEmpty() && Files.exists(ownFile)) {
      List<String> lines = Files.readAllLines(ownFile);
      return new Entry(run, lines.getFirst().equals("DONE") ? Phase.SWAPPED : Phase.valueOf(lines.getFirst()), lines.getLast());
    }
    return entry.orElse(new Entry(run, Phase.NEW, ""));
  }

  void enter(String run, Phase phase, String error) throws IOException {
    write(entries(), new Entry(run, phase, error));
  }

  /** Replaces all entries. */
  void write(List<Entry> earlier, Entry last) throws IOException {
    List<String> lines = Stream.concat(earlier.stream().filter(entry -> !entry.run().equals(last.run())), Stream.of(last))
        .map(Entry::line).distinct().toList();
    String text = String.join("\n", lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size()));
    DurableFile.write(file(), text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
  }
}
