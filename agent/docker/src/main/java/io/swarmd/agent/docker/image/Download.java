package io.swarmd.agent.docker.image;

import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.PullResponseItem;
import io.swarmd.agent.docker.engine.AnswerStream;
import io.swarmd.agent.docker.engine.Engine;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** One image pull by the Engine. It ends on {@link #close}, or after some minutes without progress. */
public final class Download extends AnswerStream<PullResponseItem> {

  private static final int STALLED_MINUTES = 5;

  private final AtomicLong progress = new AtomicLong();

  @Override
  public void onNext(PullResponseItem item) {
    progress.incrementAndGet();
    if (item.isErrorIndicated()) {
      end.completeExceptionally(new IllegalStateException(item.getErrorDetail().getMessage()));
    }
  }

  /** Cancels the pull; {@link #run} throws a {@link java.util.concurrent.CancellationException}. */
  @Override
  public void close() {
    end.cancel(false);
  }

  /**
   * Pulls an image; blocks.
   *
   * @param version a tag or a digest
   * @throws IllegalStateException with the Engine's reason
   */
  public void run(Engine engine, String repository, String version, AuthConfig login) {
    engine.read(client -> {
      client.pullImageCmd(repository).withTag(version).withAuthConfig(login).exec(this);
      await();
      return true;
    });
  }

  private void await() {
    try {
      long before = -1;
      while (!isFinished()) {
        if (progress.get() == before) {
          close();
          throw new IllegalStateException("the pull has made no progress for " + STALLED_MINUTES + " minutes");
        }
        before = progress.get();
      }
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  private boolean isFinished() throws InterruptedException {
    try {
      end.get(STALLED_MINUTES, TimeUnit.MINUTES);
      return true;
    } catch (TimeoutException goesOn) {
      return false;
    } catch (ExecutionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : new CompletionException(failure.getCause());
    }
  }
}
