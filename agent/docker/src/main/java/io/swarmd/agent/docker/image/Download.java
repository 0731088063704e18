package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.PullResponseItem;
import io.swarmd.agent.docker.engine.AnswerStream;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineInfo;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** One image pull by the Engine, from any registry. It ends on {@link #close}, or after some minutes without progress. */
public final class Download extends AnswerStream<PullResponseItem> {

  private static final int STALLED_MINUTES = 5;
  private static final String PODMAN_PULL = "/v4.0.0/libpod/images/pull?tlsVerify=false&reference=";
  private static final ObjectMapper JSON = new ObjectMapper();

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

  /** Aborts the pull; {@link #run} throws the reason. */
  void fail(RuntimeException reason) {
    end.completeExceptionally(reason);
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

  /** Like {@link #run}, from a registry of this machine without TLS. Podman has a call of its own for that. */
  void runWithoutTls(Engine engine, String repository, String digest, AuthConfig login) {
    if (!EngineInfo.isPodman(engine)) {
      run(engine, repository, digest, login);
      return;
    }
    try (InputStream responseBody =
        engine.post(PODMAN_PULL + URLEncoder.encode(repository + "@" + digest, StandardCharsets.UTF_8),
        Map.of("X-Registry-Auth", Base64.getUrlEncoder().encodeToString(JSON.writeValueAsBytes(login))))) {
      Thread.startVirtualThread(() -> follow(responseBody));
      await();
    } catch (IOException broken) {
      throw new IllegalStateException("cannot parse Podman's response: " + broken.getMessage(), broken);
    }
  }

  private void follow(InputStream responseBody) {
    try (MappingIterator<JsonNode> items = JSON.readerFor(JsonNode.class).readValues(responseBody)) {
      while (items.hasNextValue()) {
        JsonNode item = items.nextValue();
        progress.incrementAndGet();
        if (item.hasNonNull("error")) {
          end.completeExceptionally(new IllegalStateException(item.get("error").asText()));
        }
      }
      end.complete(null);
    } catch (IOException broken) {
      end.completeExceptionally(new IllegalStateException("Podman aborted the pull: " + broken.getMessage(), broken));
    }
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
