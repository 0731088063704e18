package io.swarmd.agent.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import io.swarmd.http.Closeables;
import java.io.Closeable;
import java.util.concurrent.CompletableFuture;

/**
 * An answer that an Engine sends in parts. A future reports its end; completing the future from here also closes the connection.
 *
 * @param <T> the parts of the answer
 */
public abstract class AnswerStream<T> implements ResultCallback<T> {

  /** Completes when the Engine has ended the answer; fails when the connection broke. */
  protected final CompletableFuture<Void> end = new CompletableFuture<>();

  @Override
  public void onStart(Closeable stream) {
    end.whenComplete((nothing, failure) -> Closeables.closeQuietly(stream));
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
