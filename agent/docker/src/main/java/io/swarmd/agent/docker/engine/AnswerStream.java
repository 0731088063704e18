package io.swarmd.agent.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An answer that an Engine sends in parts. A future reports its end; completing the future from here also closes the connection.
 *
 * @param <T> the parts of the answer
 */
public abstract class AnswerStream<T> implements ResultCallback<T> {

  private static final Logger log = LoggerFactory.getLogger(AnswerStream.class);

  /** Completes when the Engine has ended the answer; fails when the connection broke. */
  protected final CompletableFuture<Void> end = new CompletableFuture<>();

  @Override
  public void onStart(Closeable stream) {
    end.whenComplete((nothing, failure) -> {
      try {
        stream.close();
      } catch (IOException closed) {
        log.debug("the Engine's response was already closed", closed);
      }
    });
  }

  @Override
  public void onError(Throwable failure) {
    end.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    end.complete(null);
  }

  @Override
  public void close() {
    end.complete(null);
  }
}
