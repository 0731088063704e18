package io.swarmd.agent.system;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds processes whose program or libraries have been replaced since they started. It reads {@code /proc} again only after a
 * directory with such files has changed, or an outdated process has exited. Methods block. Thread-safe.
 */
public final class OutdatedProcesses {

  /** An update replaces many files. A program that starts in the middle of it may fail, or be outdated again at once. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(15);

  private static final List<String> PROGRAM_DIRECTORIES = List.of("/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin");
  /** An executable mapping of an installed file. Java deletes the libraries that it unpacks elsewhere after loading them. */
  private static final Pattern CODE =
      Pattern.compile("\\S+ ..x. \\S+ \\S+ \\d+ +(/(?:usr|lib|lib64|s?bin)/.*?)( \\(deleted\\))?");

  /** @param name as the kernel has it, cut to 15 characters */
  public record Running(long pid, String name) {}

  private final Path root;
  private final Predicate<Running> watched;
  private final Set<String> directories = new HashSet<>(PROGRAM_DIRECTORIES);
  private Map<String, Instant> scannedAt = Map.of();
  private List<Running> outdated = List.of();

  public OutdatedProcesses(Predicate<Running> watched) {
    this(Path.of("/"), watched);
  }

  OutdatedProcesses(Path root, Predicate<Running> watched) {
    this.root = root;
    this.watched = watched;
  }

  /** While files are being replaced, the result is the previous one. */
  public synchronized List<Running> find(Instant now) {
    Map<String, Instant> changedAt = modificationTimes();
    boolean hasChanged = !changedAt.equals(scannedAt)
        || outdated.stream().anyMatch(old -> Files.notExists(directoryOf(old.pid())));
    // The clock may have been set back since a change.
    boolean hasSettled =
        changedAt.values().stream().allMatch(time -> Duration.between(time, now).abs().compareTo(SETTLE_TIME) >= 0);
    if (hasChanged && hasSettled) {
      outdated = processes().stream().filter(watched).filter(this::hasReplacedCode).toList();
      scannedAt = changedAt;
    }
    return outdated;
  }

  /** Empty if the process has exited. */
  public List<String> arguments(Running process) {
    return List.of(read(process.pid(), "cmdline").split("\0"));
  }

  private Map<String, Instant> modificationTimes() {
    return directories.stream().collect(Collectors.toMap(directory -> directory,
        directory -> Instant.ofEpochMilli(new File(root.toFile(), directory).lastModified())));
  }

  private List<Running> processes() {
    String[] entries = Objects.requireNonNullElse(root.resolve("proc").toFile().list(), new String[0]);
    return Stream.of(entries).filter(entry -> Character.isDigit(entry.charAt(0))).map(Long::valueOf).sorted()
        .map(pid -> new Running(pid, read(pid, "comm").strip())).toList();
  }

  /** Also notes the directories of its files, to watch them. */
  private boolean hasReplacedCode(Running process) {
    boolean isReplaced = false;
    for (String line : read(process.pid(), "maps").lines().toList()) {
      Matcher code = CODE.matcher(line);
      if (code.matches()) {
        directories.add(code.group(1).substring(0, code.group(1).lastIndexOf('/')));
        isReplaced |= code.group(2) != null;
      }
    }
    return isReplaced;
  }

  private Path directoryOf(long pid) {
    return root.resolve("proc/" + pid);
  }

  private String read(long pid, String file) {
    try {
      return new String(Files.readAllBytes(directoryOf(pid).resolve(file)), StandardCharsets.UTF_8);
    } catch (IOException exitedOrForeign) {
      return "";
    }
  }
}
