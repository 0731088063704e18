package io.swarmd.swarmd.failure;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Undoes completed steps in reverse order when a later step fails. For one thread. */
public final class CleanupStack {

  private static final Logger log = LoggerFactory.getLogger(CleanupStack.class);

  private final Deque<AutoCloseable> made = new ArrayDeque<>();

  public <T extends AutoCloseable> T keep(T part) {
    made.push(part);
    return part;
  }

  public void all() {
    while (!made.isEmpty()) {
      try {
        made.pop().close();
      } catch (Exception second) {
        log.debug("cleanup of unused resources failed", second);
      }
    }
  }
}
