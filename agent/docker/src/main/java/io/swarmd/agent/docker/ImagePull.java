package io.swarmd.agent.docker;

import com.github.dockerjava.api.model.AuthConfig;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.engine.MissingImage;
import io.swarmd.agent.docker.engine.PullFailure;
import io.swarmd.agent.docker.engine.RecentAnswers;
import io.swarmd.agent.docker.image.Download;
import io.swarmd.agent.docker.image.ImageExchange;
import io.swarmd.agent.docker.image.ImageTransfer;
import io.swarmd.agent.docker.image.RegistryLogins;
import io.swarmd.agent.docker.image.RegistryLookup;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.WaitForImage;
import io.swarmd.model.files.Upload;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.service.ServiceOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the image of a task, once. The managers say where from: a node that has it, or the registry. Managers that cannot say
 * leave it to the registry; if that refuses, an existing local image is used (dispatch sheet, 5.6, "pull error").
 */
final class ImagePull {

  private static final String NO_SPACE = "no space left on device";
  private static final Logger log = LoggerFactory.getLogger(ImagePull.class);

  private final Engine engine;
  private final ImageReference image;
  private final List<AuthConfig> logins;
  private final String taskId;
  /** Whether it is the image of an uploaded directory, whose name is derived from its content. */
  private final boolean isUpload;
  /** Present if managers resolved the tag to an image of a node. */
  private final Optional<String> resolvedId;
  /** Whether the digest is what the registry had under the tag, and not one that a client wrote. */
  private final boolean isResolvedDigest;
  private final Optional<ImageExchange> exchange;
  private final RecentAnswers<Wanted, LocalImage> recent;
  private volatile Consumer<String> progress = text -> { };
  private volatile boolean cancelled;
  private volatile Runnable running = () -> { };
  private Optional<LocalImage> here = Optional.empty();
  private boolean hasRepeated;
  private long notBeforeNanos = System.nanoTime();

  /**
   * An image that the Engine has.
   *
   * @param name to create the container by
   * @param id empty if the name alone says enough
   */
  record LocalImage(String name, Optional<String> id) {}

  /** What decides which local image a task gets. */
  record Wanted(String reference, Optional<String> resolvedId, boolean isExchanged) {}

  ImagePull(TaskContainer wanted, DockerExecutorContext context) {
    this.engine = context.engine();
    this.image = wanted.image();
    this.logins = wanted.logins();
    this.taskId = wanted.task().getId();
    this.isUpload = false;
    ContainerSpec container = wanted.task().getSpec().getContainer();
    this.resolvedId = ResolvedImages.id(container);
    this.isResolvedDigest = image.version().equals(container.getResolvedImage().getDigest());
    this.recent = context.recentImages();
    this.exchange = context.images()
        .filter(any -> !ServiceOption.REGISTRY_ONLY.isOn(wanted.task().getServiceAnnotations()));
  }

  ImagePull(String taskId, Upload upload, DockerExecutorContext context) {
    this.engine = context.engine();
    this.image = ImageReference.parse(upload.image());
    this.logins = List.of();
    this.taskId = taskId;
    this.isUpload = true;
    this.resolvedId = Optional.empty();
    this.isResolvedDigest = false;
    this.recent = context.recentImages();
    this.exchange = context.images();
  }

  void onProgress(Consumer<String> listener) {
    progress = listener;
  }

  /**
   * Waits for the image. Only one thread may call this at a time.
   *
   * @throws IllegalStateException with the reason if the image is not available
   * @throws TemporaryFailure with the reason if it may become available
   * @throws CancellationException if the pull was cancelled
   */
  LocalImage await() {
    if (here.isEmpty()) {
      here = recent.get(wanted(), this::findHere).or(() -> Optional.of(exchange.map(this::find).orElseGet(this::pullOrUseLocal)));
      exchange.filter(_ -> !isResolvedDigest).ifPresent(images -> images.markUsed(here.get().id().orElse(image.text())));
    }
    return here.get();
  }

  private Wanted wanted() {
    return new Wanted(image.text(), resolvedId, exchange.isPresent());
  }

  private Optional<LocalImage> findHere() {
    if (image.isId()) {
      return Optional.of(byId());
    }
    return isNotNeeded() ? Optional.of(asNamed()) : exchange.flatMap(this::findAndName);
  }

  /** The image may have another id since the Engine changed its image store. */
  private LocalImage byId() {
    String name = exchange.flatMap(images -> images.localId(image.text())).filter(id -> !id.endsWith(image.text()))
        .orElse(image.text());
    return new LocalImage(name, Optional.empty());
  }

  private Optional<LocalImage> findAndName(ImageExchange images) {
    return localId(images).map(id -> named(images, id, Optional.empty()));
  }

  private LocalImage asNamed() {
    return new LocalImage(image.text(), Optional.empty());
  }

  private boolean isNotNeeded() {
    return (image.isPinned() || isUpload || RegistryLookup.OFFLINE_PREFERRED && resolvedId.isEmpty()) && isHere();
  }

  private boolean isHere() {
    return EngineRefusal.ifFound(() -> engine.ask(client -> client.inspectImageCmd(image.text()).exec())).isPresent();
  }

  private LocalImage pullOrUseLocal() {
    if (isUpload) {
      throw new TemporaryFailure("waiting for a manager to name a node with the uploaded directory");
    }
    try {
      return pull();
    } catch (CancellationException | TemporaryFailure passing) {
      throw passing;
    } catch (RuntimeException failure) {
      return local(failure);
    }
  }

  private LocalImage pull() {
    RegistryLogins.tryEach(image, logins, login -> {
      Download download = new Download();
      begin(download::close);
      download.run(engine, image.repository(), image.version(), login);
    });
    return asNamed();
  }

  private void begin(Runnable cancel) {
    running = cancel;
    if (cancelled) {
      throw new CancellationException("the pull was cancelled");
    }
  }

  private static String reason(RuntimeException failure) {
    return failure instanceof EngineRefusal refusal ? refusal.answer() : String.valueOf(failure.getMessage());
  }

  private LocalImage local(RuntimeException failure) {
    if (!isHere()) {
      throw new IllegalStateException(MissingImage.text(image, PullFailure.of(failure).text()), failure);
    }
    log.warn("cannot pull image {}, using the local copy: {}", image.text(), PullFailure.of(failure).text());
    return asNamed();
  }

  /** Does what the managers say until the image is here. */
  private LocalImage find(ImageExchange images) {
    // Another task may fetch it during the pause.
    Optional<LocalImage> known = pause() ? findAndName(images) : Optional.empty();
    if (known.isPresent()) {
      return known.get();
    }
    Set<String> failedNodes = new LinkedHashSet<>();
    Optional<PullFailure> registryError = Optional.empty();
    while (true) {
      Optional<FindImageResponse> found = ask(images, failedNodes, registryError);
      if (found.isEmpty()) {
        return pullOrUseLocal();
      }
      switch (found.get().getAnswerCase()) {
        case SOURCE -> {
          ImageSource source = found.get().getSource();
          try {
            return transfer(images, source);
          } catch (CancellationException | TemporaryFailure passing) {
            throw passing;
          } catch (RuntimeException failure) {
            requireSpace(failure);
            log.info("cannot fetch image {} from {}: {}", image.text(), source.getNodeName(), failure.getMessage());
            if (!failedNodes.add(source.getNodeId())) {
              throw new TemporaryFailure(failure.getMessage(), failure);
            }
          }
        }
        case ASK_REGISTRY -> {
          try {
            LocalImage pulled = pull();
            return isResolvedDigest ? tagPulled(images).orElse(pulled) : pulled;
          } catch (CancellationException | TemporaryFailure passing) {
            throw passing;
          } catch (RuntimeException failure) {
            requireSpace(failure);
            if (registryError.isPresent()) {
              return local(failure);
            }
            registryError = Optional.of(PullFailure.of(failure));
          }
        }
        case WAIT -> {
          WaitForImage wait = found.get().getWait();
          notBeforeNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(wait.getSeconds());
          throw TemporaryFailure.blockedByNode(wait.getDownNodeId(), wait.getReason());
        }
        case ANSWER_NOT_SET -> {
          return pullOrUseLocal();
        }
      }
    }
  }

  private Optional<String> localId(ImageExchange images) {
    return image.isPinned() ? images.localId(image.text()) : resolvedId.flatMap(images::localId);
  }

  private Optional<FindImageResponse> ask(ImageExchange images, Set<String> failedNodes, Optional<PullFailure> registryError) {
    FindImageRequest.Builder question = FindImageRequest.newBuilder().setTaskId(taskId).addAllFailedNodes(failedNodes)
        .setUpload(isUpload ? image.text() : "");
    registryError.ifPresent(error -> question.setRegistryError(error.text()).setRegistryReason(error.kind().name()));
    // The leader may take some seconds to answer, and a task that is removed does not wait for it.
    CompletableFuture<Optional<FindImageResponse>> answer = CompletableFuture.supplyAsync(
        () -> images.find(question.build()), work -> Thread.ofVirtual().name("find-image").start(work));
    begin(() -> answer.cancel(false));
    try {
      return answer.join();
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof IllegalStateException nowhere) {
        throw new IllegalStateException(MissingImage.text(image, nowhere.getMessage()), nowhere);
      }
      throw failure.getCause() instanceof RuntimeException unchecked ? unchecked : failure;
    }
  }

  /** Another source would not help. */
  private static void requireSpace(RuntimeException failure) {
    if (reason(failure).toLowerCase(Locale.ROOT).contains(NO_SPACE)) {
      throw new IllegalStateException(reason(failure), failure);
    }
  }

  /** Waits as long as the managers said, while the task shows their reason. Returns whether it had to. */
  private synchronized boolean pause() {
    boolean waits = notBeforeNanos - System.nanoTime() > 0;
    try {
      for (long left = notBeforeNanos - System.nanoTime(); left > 0 && !cancelled; left = notBeforeNanos - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
      return waits;
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  private LocalImage transfer(ImageExchange images, ImageSource source) {
    // A source without a manifest is this node itself, and the names that it once had say nothing new.
    Optional<ImageDescription> offered = Optional.of(source.getImage()).filter(other -> !other.getManifest().isEmpty());
    Optional<String> known = images.localId(source.getImage());
    if (known.isPresent()) {
      return named(images, known.get(), offered);
    }
    ImageTransfer transfer = new ImageTransfer(images, taskId, shown(), source, progress);
    begin(transfer::cancel);
    return transfer.run(id -> arrived(images, id, offered));
  }

  /** The name for messages, without a digest. */
  private String shown() {
    return image.text().split("@", 2)[0];
  }

  private LocalImage named(ImageExchange images, String id, Optional<ImageDescription> offered) {
    return new LocalImage(images.name(id, image, offered), Optional.of(id));
  }

  private LocalImage arrived(ImageExchange images, String id, Optional<ImageDescription> offered) {
    return new LocalImage(images.nameReceived(id, image, offered), Optional.of(id));
  }

  /** A pull by digest sets no tag. Other services need that while the registry is down. */
  private Optional<LocalImage> tagPulled(ImageExchange images) {
    ImageDescription atRegistry = ImageDescription.newBuilder().addNames(shown()).build();
    return images.localId(image.text()).map(id -> arrived(images, id, Optional.of(atRegistry)));
  }

  /** Has the next {@link #await} look for the image again. */
  void repeat() {
    here = Optional.empty();
    recent.forget(wanted());
  }

  /** The same after the Engine has missed the image, which another task may have found. Returns true only the first time. */
  boolean repeatOnce() {
    boolean isFirst = !hasRepeated;
    hasRepeated = true;
    repeat();
    return isFirst;
  }

  /** Cancels the pull. A waiting {@link #await} throws {@link CancellationException}. */
  void cancel() {
    cancelled = true;
    synchronized (this) {
      notifyAll();
    }
    running.run();
  }
}
