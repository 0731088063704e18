package io.swarmd.agent.docker.image;

import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.PullFailure;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.api.v1.RegistryQuery;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Pulls images for a deploy that needs their {@code VOLUME} paths. A pull outlasts the calls that poll it. Thread-safe. */
final class RequestedPulls {

  private static final int WAIT_SECONDS = 3;
  private static final int MAX_PULLS = 16;

  private final Engine engine;
  private final Map<RegistryQuery, CompletableFuture<PullProgress>> pulls = new ConcurrentHashMap<>();

  RequestedPulls(Engine engine) {
    this.engine = engine;
  }

  PullProgress poll(RegistryQuery query) {
    PullProgress progress =
        start(query).copy().completeOnTimeout(PullProgress.getDefaultInstance(), WAIT_SECONDS, TimeUnit.SECONDS).join();
    if (progress.getDone()) {
      pulls.remove(query);
    }
    return progress;
  }

  private synchronized CompletableFuture<PullProgress> start(RegistryQuery query) {
    // A failure waits for its caller while there is room. Nobody asks about an image that has arrived.
    pulls.values().removeIf(pull -> pull.isDone() && (pull.join().getError().isEmpty() || pulls.size() >= MAX_PULLS));
    return pulls.size() >= MAX_PULLS ? pulls.getOrDefault(query, new CompletableFuture<>()) : pulls.computeIfAbsent(query,
        _ -> CompletableFuture.supplyAsync(() -> pull(query), work -> Thread.ofVirtual().name("pull-image").start(work)));
  }

  private PullProgress pull(RegistryQuery query) {
    PullProgress.Builder result = PullProgress.newBuilder().setDone(true);
    try {
      ImageReference image = ImageReference.parse(query.getReference());
      RegistryLogins.tryEach(image, TaskContainer.logins(query.getRegistryAuth()),
          login -> new Download().run(engine, image.repository(), image.version(), login));
    } catch (RuntimeException failure) {
      result.setError(PullFailure.of(failure).text());
    }
    return result.build();
  }
}
