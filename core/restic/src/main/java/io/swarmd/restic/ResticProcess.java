package io.swarmd.restic;

import io.swarmd.model.backup.TargetSecrets;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One run of restic, which is stopped when its target hangs or keeps failing, and when this process dies. */
final class ResticProcess {

  /**
   * Forwards the input. restic treats EOF on a pipe as the end of the data, and would save a partial dump if swarmd were killed.
   * So the shell kills it first, unless swarmd has marked the input complete in the file $0.
   */
  private static final String GUARD = "read -r pid || exit; cat && test -s \"$0\" || kill -KILL \"$pid\"";
  /** Less than this is restic's own overhead, such as lock renewal. */
  private static final long PROGRESS_BYTES = 64 << 10;
  private static final Pattern LOCK_NOT_WRITTEN = Pattern.compile("Save\\(<lock/|unable to create lock");
  /** These follow the errors that say what is wrong. */
  private static final Pattern SUMMARY = Pattern.compile("Fatal: (There were \\d+ errors|repository contains errors).*");
  private static final int CHECKS_PER_TIMEOUT = 8;
  private static final int MAX_STDERR_LENGTH = 64 << 10;
  private static final int MAX_MESSAGE_LENGTH = 300;
  /** A dump may wait for a lock of its database, and its reader may be a database that builds an index. */
  private static final int PIPE_TIMEOUT_FACTOR = 30;

  private final Restic restic;
  private final ProcessBuilder builder;
  private final Instant start = Instant.now();
  @SuppressWarnings("JdkObsolete") // one thread writes it while another reads
  private final StringBuffer errors = new StringBuffer();
  /** Whether restic waits for the writer of its input or the reader of its output, and not for the target. */
  private volatile boolean blockedOnPipe;
  private boolean hasOutput;
  private final ReadErrors readErrors = new ReadErrors();
  private volatile Optional<String> abortReason = Optional.empty();
  private volatile Restic.Reason reason = Restic.Reason.OTHER;

  ResticProcess(Restic restic, ProcessBuilder builder) {
    this.restic = restic;
    this.builder = builder;
  }

  /** Marks the failure of a run that got no lock, and so has done nothing. */
  private static final class NoLock extends Exception {

    private static final long serialVersionUID = 1;
  }

  static boolean couldNotLock(IOException failure) {
    return Stream.of(failure.getSuppressed()).anyMatch(NoLock.class::isInstance);
  }

  void run(Optional<Restic.Input> input, OutputStream output) throws IOException {
    try {
      runOnTarget(input, output);
    } catch (IOException failure) {
      restic.cancellation().check();
      if (!hasOutput && (reason == Restic.Reason.LOCKED || LOCK_NOT_WRITTEN.matcher(errors).find())) {
        failure.addSuppressed(new NoLock());
      }
      throw failure;
    }
  }

  private void runOnTarget(Optional<Restic.Input> input, OutputStream output) throws IOException {
    Optional<Path> own = ownDirectory();
    own.ifPresent(path -> builder.environment().put("RESTIC_REPOSITORY", "local:" + path));
    if (restic.target().getNodeId().isEmpty() || own.isPresent()) {
      runGuarded(input, output);
      return;
    }
    try (DirectoryProxy proxy = new DirectoryProxy(restic)) {
      builder.environment().put("RESTIC_REPOSITORY", proxy.repository());
      try {
        runGuarded(input, output);
      } catch (IOException failure) {
        // Not a Failure: restic's own message and exit code would mislead.
        throw proxy.failure().map(why -> new IOException("target " + restic.target().getName() + ": " + why, failure))
            .orElse(failure);
      }
    }
  }

  /** A repository on this node needs no manager in between. A missing one is left to the proxy, which checks where it may be. */
  private Optional<Path> ownDirectory() {
    if (!restic.owner().isNode(restic.target().getNodeId())) {
      return Optional.empty();
    }
    return TargetSecrets.directory(restic.target()).map(directory -> Path.of(directory.path()))
        .filter(path -> Files.isRegularFile(path.resolve("config")));
  }

  private void runGuarded(Optional<Restic.Input> input, OutputStream output) throws IOException {
    Path completionMarker = Files.createTempFile("swarmd-restic", "");
    List<Process> both = List.of();
    try {
      both = ProcessBuilder.startPipeline(List.of(
          new ProcessBuilder("sh", "-c", GUARD, completionMarker.toString()).redirectError(ProcessBuilder.Redirect.DISCARD),
          builder));
      Process process = both.getLast();
      recordAlive(process);
      OutputStream pipe = both.getFirst().getOutputStream();
      pipe.write((process.pid() + "\n").getBytes(StandardCharsets.US_ASCII));
      pipe.flush();
      Thread listener = Thread.ofPlatform().daemon().name("restic-errors").start(() -> readErrors(process));
      Thread.ofVirtual().name("restic-watch").start(() -> watch(process));
      input.ifPresent(source -> Thread.ofPlatform().daemon().name("restic-input")
          .start(() -> feed(source, pipe, completionMarker, process)));
      restic.cancellation().onCancel(why -> abort(process, why));
      if (input.isPresent()) {
        process.getInputStream().transferTo(output);
      } else {
        copy(process, output);
      }
      listener.join();
      requireSuccess(process.waitFor());
      restic.owner().records().ifPresent(runs -> runs.forget(process.pid(), start));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("swarmd is stopping");
    } finally {
      // restic first: killing the guard would close its input.
      both.reversed().forEach(Process::destroyForcibly);
      Files.deleteIfExists(completionMarker);
    }
  }

  private void recordAlive(Process process) {
    restic.owner().records().ifPresent(runs -> runs.seen(process.pid(), start));
  }

  private void copy(Process process, OutputStream to) throws IOException {
    InputStream from = process.getInputStream();
    byte[] part = new byte[(int) PROGRESS_BYTES];
    try {
      for (int length = from.read(part); length >= 0; length = from.read(part)) {
        hasOutput = true;
        blockedOnPipe = true;
        to.write(part, 0, length);
        blockedOnPipe = false;
      }
    } catch (IOException readerLeft) {
      // restic cannot remove its lock while its output blocks.
      Thread.startVirtualThread(() -> abort(process, String.valueOf(readerLeft.getMessage())));
      from.transferTo(OutputStream.nullOutputStream());
      throw readerLeft;
    }
  }

  private void feed(Restic.Input source, OutputStream pipe, Path completionMarker, Process process) {
    Feed feed = new Feed(pipe);
    try {
      blockedOnPipe = true;
      source.writeTo(feed);
      blockedOnPipe = false;
      Files.writeString(completionMarker, "whole");
      pipe.close();
    } catch (IOException | RuntimeException failure) {
      if (!feed.broken) {
        abort(process, String.valueOf(failure.getMessage()));
      }
    }
  }

  private final class Feed extends OutputStream {

    private final OutputStream pipe;
    /** restic has exited, and reports why. */
    private boolean broken;

    Feed(OutputStream pipe) {
      this.pipe = pipe;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      blockedOnPipe = false;
      broken = true;
      pipe.write(bytes, offset, length);
      pipe.flush();
      broken = false;
      blockedOnPipe = true;
    }
  }

  /** A broken target receives each upload and then rejects it. restic retries for many minutes, which looks like progress. */
  static final class RetryTracker {

    private static final Pattern RETRY = Pattern.compile("(\\w+\\(<.*?>).* returned error, retrying after \\S+: (.*)");
    private static final int MIN_ATTEMPTS = 3;

    private record Attempts(Duration first, int count) {}

    private final Map<String, Attempts> files = new HashMap<>();
    private final Duration timeout;

    RetryTracker(Duration timeout) {
      this.timeout = timeout;
    }

    /** The target's error, if it says that the target is full. */
    static Optional<String> lackOfSpace(String line) {
      Matcher retry = RETRY.matcher(line);
      return retry.find() && FullTarget.isReportedBy(retry.group(2)) ? Optional.of(retry.group(2)) : Optional.empty();
    }

    /**
     * The target's error, once it has rejected one file repeatedly for a long time. Isolated errors of a large backup do not add
     * up.
     */
    Optional<String> persistentError(String line, Duration now) {
      Matcher retry = RETRY.matcher(line);
      if (!retry.find()) {
        return Optional.empty();
      }
      Attempts tries = files.merge(retry.group(1), new Attempts(now, 1), (old, _) -> new Attempts(old.first(), old.count() + 1));
      return Optional.of(retry.group(2)).filter(_ -> tries.count() >= MIN_ATTEMPTS
          && now.minus(tries.first()).compareTo(timeout) >= 0);
    }
  }

  private void readErrors(Process process) {
    RetryTracker refusals = new RetryTracker(restic.idleTimeout().dividedBy(2));
    try (var lines = process.errorReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Restic.Reason said = Restic.Reason.of(line);
        if (said != Restic.Reason.OTHER) {
          reason = said;
        }
        if (said == Restic.Reason.NO_REPOSITORY) {
          // Newer versions would retry a missing bucket for 15 minutes.
          process.toHandle().destroyForcibly();
        }
        readErrors.add(line);
        String shown = restic.withoutKeys(line);
        errors.append(shown).append('\n').delete(0, Math.max(0, errors.length() - MAX_STDERR_LENGTH));
        if (abortReason.isEmpty()) {
          RetryTracker.lackOfSpace(line).map(error -> " is full: " + shortened(restic.withoutKeys(error)))
              .or(() -> refusals.persistentError(shown, Duration.ofNanos(System.nanoTime()))
                  .map(error -> " keeps failing: " + shortened(error)))
              .ifPresent(problem -> abort(process, "target " + restic.target().getName() + problem));
        }
      }
    } catch (IOException closed) {
      // The process was stopped.
    }
  }

  /** A large backup takes hours, so only idle time is limited. */
  private void watch(Process process) {
    long moved = 0;
    int idle = 0;
    int idleForOthers = 0;
    try {
      while (!process.waitFor(restic.idleTimeout().dividedBy(CHECKS_PER_TIMEOUT))) {
        recordAlive(process);
        long now = transferredBytes(process);
        if (now - moved >= PROGRESS_BYTES) {
          moved = now;
          idle = 0;
          idleForOthers = 0;
        } else if (blockedOnPipe && ++idleForOthers >= CHECKS_PER_TIMEOUT * PIPE_TIMEOUT_FACTOR) {
          abort(process, "the dump stalled for " + restic.idleTimeout().multipliedBy(PIPE_TIMEOUT_FACTOR).toSeconds() + " s");
        } else if (!blockedOnPipe && ++idle >= CHECKS_PER_TIMEOUT) {
          abort(process, "target " + restic.target().getName() + " did not respond for " + restic.idleTimeout().toSeconds() + " s"
              + (errors.isEmpty() ? "" : ": " + errorSummary()));
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** The bytes that the process has read and written, also over the network. */
  private static long transferredBytes(Process process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid(), "io")).stream().filter(line -> line.matches("[rw]char: \\d+"))
          .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1))).sum();
    } catch (IOException ended) {
      return 0;
    }
  }

  /** Lets restic remove its lock, if the target allows. It creates no snapshot after this signal. */
  private void abort(Process process, String why) {
    abortReason = abortReason.or(() -> Optional.of(why));
    if (!process.isAlive()) {
      return;
    }
    try {
      new ProcessBuilder("sh", "-c", "kill -INT " + process.pid()).start().waitFor();
      process.waitFor(Duration.ofSeconds(2));
    } catch (IOException noShell) {
      // The lock is left, and counts as stale.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    process.toHandle().destroyForcibly();
  }

  private void requireSuccess(int exitCode) throws IOException {
    if (abortReason.isPresent()) {
      throw new IOException(abortReason.get());
    }
    if (exitCode != 0 && builder.command().contains("backup") && FullTarget.isReportedBy(errorSummary())) {
      throw new IOException("target " + restic.target().getName() + " is full: " + errorSummary());
    }
    if (exitCode != 0) {
      throw new Restic.Failure("target " + restic.target().getName() + ": " + failureMessage(exitCode), exitCode,
          readErrors.first().isPresent(), reason);
    }
  }

  private String failureMessage(int exitCode) {
    if (exitCode == Restic.Failure.INCOMPLETE && readErrors.first().isPresent()) {
      return shortened(restic.withoutKeys(readErrors.first().get()));
    }
    String repository = restic.target().getRepository();
    return switch (reason) {
      case NO_REPOSITORY -> "there is no repository at " + repository
          + (restic.target().getNodeId().isEmpty() ? " (was it moved or deleted?)" : " (is its disk mounted?)");
      case WRONG_PASSWORD -> "the repository at " + repository + " has another password";
      case LOCKED, OTHER -> errors.isEmpty() ? "restic exited with " + exitCode : errorSummary();
    };
  }

  /** The most informative line. */
  private String errorSummary() {
    List<String> lines = errors.toString().lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    return shortened(lines.stream().filter(each -> each.startsWith("Fatal: ") && !SUMMARY.matcher(each).matches()).findFirst()
        .or(() -> lines.stream().findFirst()).orElse("").replace("Fatal: ", ""));
  }

  private static String shortened(String line) {
    return line.length() <= MAX_MESSAGE_LENGTH ? line
        : line.substring(0, MAX_MESSAGE_LENGTH / 2) + "..." + line.substring(line.length() - MAX_MESSAGE_LENGTH / 2);
  }
}
