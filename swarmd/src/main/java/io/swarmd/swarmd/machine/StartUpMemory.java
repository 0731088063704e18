package io.swarmd.swarmd.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns memory that only the start needed: what the C library keeps, and pages read from the start-up cache and libraries.
 * Those pages stay in the system's file cache and are loaded again when used.
 */
public final class StartUpMemory {

  private static final Logger log = LoggerFactory.getLogger(StartUpMemory.class);
  private static final Path MAPPINGS = Path.of("/proc/self/smaps");
  /** Java continues to optimize the code of the start, and the C library keeps the memory that this takes. */
  private static final int[] DELAY_SECONDS = {2, 4};
  private static final long DONTNEED = 4;

  private StartUpMemory() {}

  /** Does so on its own thread, shortly after the start has ended. {@link IdleMemory} does it later. */
  public static void releaseAfter(CompletableFuture<?> start) {
    for (int seconds : DELAY_SECONDS) {
      start.thenRunAsync(StartUpMemory::release, CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS));
    }
  }

  static void release() {
    try {
      // Only GNU's C library keeps freed memory.
      CFunction.named("malloc_trim")
          .ifPresent(trim -> log.debug("the C library released memory: {}", trim.call(0, 0, 0)));
      if (Files.isReadable(MAPPINGS)) {
        dropPagesOfFiles();
      }
    } catch (IOException | RuntimeException unable) {
      log.debug("cannot release startup memory", unable);
    }
  }

  private static void dropPagesOfFiles() throws IOException {
    CFunction advise = CFunction.named("madvise").orElseThrow();
    for (Mapping mapping : Mapping.of(Files.readAllLines(MAPPINGS))) {
      if (mapping.isCleanReadOnly()) {
        long refused = advise.call(mapping.start(), mapping.length(), DONTNEED);
        log.trace("{}: {}", mapping, refused);
      }
    }
  }

  /**
   * A mapping of the process's memory, as Linux reports it.
   *
   * @param anonymousKib the part that is in no file, in KiB
   */
  record Mapping(long start, long end, String access, String file, long anonymousKib) {

    private static final Pattern HEAD = Pattern.compile("([0-9a-f]+)-([0-9a-f]+) (\\S{4}) \\S+ \\S+ \\d+ *(.*)");
    private static final Pattern ANONYMOUS = Pattern.compile("Anonymous: +(\\d+) kB");

    /** All mappings, from the lines of {@code /proc/self/smaps}: a header line each, followed by its values. */
    static List<Mapping> of(List<String> lines) {
      List<Mapping> all = new ArrayList<>();
      Matcher head = HEAD.matcher("");
      for (String line : lines) {
        if (line.startsWith("Anonymous:")) {
          Matcher own = ANONYMOUS.matcher(line);
          if (own.matches()) {
            all.add(new Mapping(Long.parseUnsignedLong(head.group(1), 16),
                Long.parseUnsignedLong(head.group(2), 16), head.group(3), head.group(4), Long.parseLong(own.group(1))));
          }
        } else if (!Character.isUpperCase(line.charAt(0))) {
          // The names of all other values are in upper case; there are twenty per mapping.
          Matcher next = HEAD.matcher(line);
          head = next.matches() ? next : head;
        }
      }
      return all;
    }

    /** Whether all of it can be read from its file again: nobody has written to it, nor can. */
    boolean isCleanReadOnly() {
      return file.startsWith("/") && access.startsWith("r-") && anonymousKib == 0;
    }

    long length() {
      return end - start;
    }
  }
}
