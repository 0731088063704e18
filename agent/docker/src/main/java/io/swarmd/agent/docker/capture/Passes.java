package io.swarmd.agent.docker.capture;

import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The passes over all captures of a round. One with many files that rarely change, such as uploads, would make the pause as long
 * as its listing. It is listed after the pause instead: if nothing has changed until then, its copy is of that moment too. For
 * one thread at a time; calls block.
 */
public final class Passes {

  private static final Duration LONG_PASS = Duration.ofMillis(100);

  private final List<FileCapture> captures;
  private final Duration longPass;
  /** As their last live pass has found them. */
  private final Set<FileCapture> largeAndQuiet = new HashSet<>();

  public Passes(Collection<FileCapture> captures) {
    this(captures, LONG_PASS);
  }

  Passes(Collection<FileCapture> captures, Duration longPass) {
    this.captures = List.copyOf(captures);
    this.longPass = longPass;
  }

  /** Returns whether anything has changed. Those that were large and quiet once are left to {@link #afterPause}. */
  public boolean live(Cancellation cancellation) throws IOException {
    boolean hasChanges = false;
    for (FileCapture capture : inPause()) {
      long began = System.nanoTime();
      if (capture.livePass(cancellation)) {
        hasChanges = true;
      } else if (System.nanoTime() - began >= longPass.toNanos()) {
        largeAndQuiet.add(capture);
      }
    }
    return hasChanges;
  }

  private List<FileCapture> inPause() {
    return captures.stream().filter(capture -> !largeAndQuiet.contains(capture)).toList();
  }

  /** Makes the next pause cover all captures. */
  public void leaveNoneOut() {
    largeAndQuiet.clear();
  }

  /** Nothing may write meanwhile. */
  public void paused(Cancellation cancellation) throws IOException {
    for (FileCapture capture : inPause()) {
      capture.lastPass(cancellation);
    }
  }

  /** Returns whether those that were left out are unchanged. If not, the copies are of no common moment. */
  public boolean afterPause(Cancellation cancellation) throws IOException {
    boolean isUnchanged = true;
    for (FileCapture capture : captures) {
      if (largeAndQuiet.contains(capture) && capture.livePass(cancellation)) {
        largeAndQuiet.remove(capture);
        isUnchanged = false;
      }
    }
    return isUnchanged;
  }
}
