package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.images.BlobSources;
import io.swarmd.images.CompressedBlobs;
import io.swarmd.images.LoadArchive;
import io.swarmd.images.Manifest;
import io.swarmd.images.ReceivedImage;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches one image from other nodes: the layers that the Engine lacks are downloaded and verified, and then loaded. */
public final class ImageTransfer implements BlobSources {

  private static final Logger log = LoggerFactory.getLogger(ImageTransfer.class);

  private final ImageExchange exchange;
  private final String taskId;
  private final String name;
  private final TransferProgress progress;
  private final ImageDescription image;
  private final Manifest manifest;
  private final Set<String> failed = new LinkedHashSet<>();
  private final CompletableFuture<Void> cancellation = new CompletableFuture<>();
  private NodeSource source;

  /**
   * @param taskId empty for a second copy, which has only one source
   * @param name the image's display name
   * @param progress receives a progress message at most every ten seconds
   */
  public ImageTransfer(ImageExchange exchange, String taskId, String name, ImageSource first, Consumer<String> progress) {
    this.exchange = exchange;
    this.taskId = taskId;
    this.name = name;
    this.image = first.getImage();
    this.progress = new TransferProgress(name, image.getSize(), progress, System::nanoTime);
    this.manifest = EngineImages.manifest(image);
    this.source = new NodeSource(first);
  }

  /**
   * Fetches the image unless the Engine has it, and has it named; blocks.
   *
   * @param naming gives a name to the image with this id
   * @throws IllegalStateException if the transfer fails
   * @throws CancellationException after {@link #cancel}
   */
  public <T> T run(Function<String, T> naming) {
    if (!manifest.digest().equals(image.getDigest())) {
      throw new IllegalStateException(source.node.getNodeName() + " describes another image than " + image.getDigest());
    }
    // A load that the Engine has accepted cannot be cancelled. Its image is still recorded and named, but nobody waits for that.
    CompletableFuture<T> result = CompletableFuture.supplyAsync(
        () -> exchange.transfers().run(manifest, this::checkNotCancelled, () -> naming.apply(findOrReceive())),
        work -> Thread.ofPlatform().daemon().name("image-transfer").start(work));
    var _ = cancellation.thenRun(() -> result.cancel(false));
    try {
      return result.get();
    } catch (ExecutionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failure.getCause());
    } catch (InterruptedException interrupted) {
      cancel();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  private void checkNotCancelled() {
    if (cancellation.isDone()) {
      throw new CancellationException("the pull was cancelled");
    }
  }

  private String findOrReceive() {
    return EngineImages.id(exchange.images().recognize(image).filter(exchange.images()::isComplete).orElseGet(this::receive));
  }

  private JsonNode receive() {
    EngineBlobs local = new EngineBlobs(exchange.images());
    ReceivedImage coming = exchange.received().receive(manifest, this, local);
    try {
      LoadArchive archive = LoadArchive.of(coming, platform());
      JsonNode loaded = loadMissingLayers(archive, local.sharedLayers(archive.diffIds()));
      record(loaded, archive);
      return loaded;
    } catch (IOException failure) {
      throw new IllegalStateException(failure.getMessage(), failure);
    } finally {
      coming.finish();
    }
  }

  /** Only an image of several platforms leaves a choice. */
  private Manifest.Platform platform() {
    String architecture =
        image.getArchitecturesCount() == 0 ? image.getArchitecture() : exchange.engine().json("/version").path("Arch").asText();
    return new Manifest.Platform(image.getOs(), architecture,
        architecture.equals(image.getArchitecture()) ? image.getVariant() : "");
  }

  /**
   * All layers are loaded if the shared ones do not suffice. They may have been pruned meanwhile. And the containerd image store
   * can run a layer that it got with another compression, but cannot pass it on.
   */
  private JsonNode loadMissingLayers(LoadArchive archive, int shared) throws IOException {
    if (shared > 0) {
      try {
        JsonNode loaded = load(archive, shared);
        if (exchange.images().isComplete(loaded)) {
          return loaded;
        }
      } catch (IllegalStateException rejected) {
        if (String.valueOf(rejected.getMessage()).contains(EngineImages.NO_SPACE)) {
          throw rejected;
        }
        log.debug("the Engine needs all layers of image {}: {}", name, rejected.getMessage());
      }
    }
    return load(archive, 0);
  }

  private JsonNode load(LoadArchive archive, int omitted) throws IOException {
    archive.fetchLayers(omitted);
    requireNeeded();
    return exchange.images().load(output -> archive.write(omitted, output));
  }

  private void record(JsonNode loaded, LoadArchive archive) throws IOException {
    String id = EngineImages.id(loaded);
    try {
      exchange.images().remember(loaded, image);
      exchange.images().saved().addAliases(id, List.of(archive.configDigest()));
      exchange.images().saved().registryNames().remember(id, image.getRegistryNamesList());
    } catch (IOException unwritten) {
      throw new IOException("image " + name + " cannot be recorded: " + unwritten.getMessage(), unwritten);
    }
  }

  /** Cancels {@link #run}. In-flight blobs are kept for a while. */
  public void cancel() {
    cancellation.complete(null);
  }

  @Override
  public void requireNeeded() throws IOException {
    if (cancellation.isDone()) {
      throw new IOException("no task needs the image any more");
    }
  }

  private final class NodeSource implements Source {

    private final ImageSource node;

    NodeSource(ImageSource node) {
      this.node = node;
    }

    @Override
    public InputStream read(String digest, long offset) throws IOException {
      ReadImageRequest.Builder request = ReadImageRequest.newBuilder().setNodeId(node.getNodeId()).setTaskId(taskId)
          .setImageDigest(image.getDigest()).setDigest(digest).setOffset(offset).setPermit(node.getPermit());
      if (CompressedBlobs.isAvailable()) {
        request.setCompressedFrom(offset);
      }
      return new Cancellable(exchange.cluster().read(request.build()));
    }

    @Override
    public void delivered(int bytes) {
      progress.add(bytes, node.getNodeName());
    }
  }

  /** Fails once the task is cancelled. */
  private final class Cancellable extends FilterInputStream {

    Cancellable(InputStream input) {
      super(input);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int taken = super.read(target, offset, length);
      requireNeeded();
      return taken;
    }
  }

  @Override
  public synchronized Source current() throws IOException {
    requireNeeded();
    if (failed.contains(source.node.getNodeId())) {
      source = new NodeSource(nextSource());
    }
    return source;
  }

  /** Asks the managers for a node that has the same image and did not fail. */
  private ImageSource nextSource() throws IOException {
    if (taskId.isEmpty()) {
      throw new IOException("the transfer from " + source.node.getNodeName() + " failed");
    }
    try {
      Optional<FindImageResponse> found = exchange.cluster().find(
          FindImageRequest.newBuilder().setTaskId(taskId).addAllFailedNodes(failed).build());
      ImageSource next = found.map(FindImageResponse::getSource).orElse(ImageSource.getDefaultInstance());
      if (next.getImage().getDigest().equals(image.getDigest()) && !failed.contains(next.getNodeId())) {
        return next;
      }
      throw new IOException(found.filter(FindImageResponse::hasWait).map(answer -> answer.getWait().getReason())
          .orElse("no other node has image " + name));
    } catch (RuntimeException unanswered) {
      throw new IOException(unanswered.getMessage(), unanswered);
    }
  }

  @Override
  public synchronized void failed(Source broken, String reason) {
    if (broken == source) {
      failed.add(source.node.getNodeId());
    }
  }
}
