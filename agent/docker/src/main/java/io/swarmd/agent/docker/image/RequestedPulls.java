package io.swarmd.agent.docker.image;

import io.swarmd.agent.docker.engine.PullFailure;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.KeepImage;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.api.v1.RegistryQuery;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Gets images without a task: for a deploy that needs their {@code VOLUME} paths, or as a second copy. A pull outlasts the calls
 * that poll it. Thread-safe.
 */
final class RequestedPulls {

  private static final int WAIT_SECONDS = 3;
  private static final int MAX_PULLS = 16;

  private final ImageExchange exchange;
  private final Map<ImageCall, CompletableFuture<PullProgress>> pulls = new ConcurrentHashMap<>();

  RequestedPulls(ImageExchange exchange) {
    this.exchange = exchange;
  }

  PullProgress poll(ImageCall query) {
    PullProgress progress =
        start(query).copy().completeOnTimeout(PullProgress.getDefaultInstance(), WAIT_SECONDS, TimeUnit.SECONDS).join();
    if (progress.getDone()) {
      pulls.remove(query);
    }
    return progress;
  }

  private synchronized CompletableFuture<PullProgress> start(ImageCall query) {
    // A failure waits for its caller while there is room. Nobody asks about an image that has arrived.
    pulls.values().removeIf(pull -> pull.isDone() && (pull.join().getError().isEmpty() || pulls.size() >= MAX_PULLS));
    return pulls.size() >= MAX_PULLS ? pulls.getOrDefault(query, new CompletableFuture<>()) : pulls.computeIfAbsent(query,
        _ -> CompletableFuture.supplyAsync(() -> run(query), work -> Thread.ofVirtual().name("pull-image").start(work)));
  }

  private PullProgress run(ImageCall call) {
    PullProgress.Builder result = PullProgress.newBuilder().setDone(true);
    try {
      if (call.hasKeep()) {
        copy(call.getKeep());
      } else {
        pull(call.getPull());
      }
    } catch (RuntimeException failure) {
      result.setError(PullFailure.of(failure).text());
    }
    return result.build();
  }

  private void pull(RegistryQuery query) {
    ImageReference image = ImageReference.parse(query.getReference());
    RegistryLogins.tryEach(image, TaskContainer.logins(query.getRegistryAuth()),
        login -> new Download().run(exchange.engine(), image.repository(), image.version(), login));
  }

  private void copy(KeepImage request) {
    exchange.cluster().addSource(request.getSource());
    ImageTransfer transfer = new ImageTransfer(exchange, "", request.getName(), request.getSource(), _ -> { });
    String id = transfer.run(received -> {
      exchange.nameReceived(received, ImageReference.parse(request.getName()), Optional.of(request.getSource().getImage()));
      return received;
    });
    // No container protects it from the Engine's own pruning.
    exchange.markUsed(id);
  }
}
