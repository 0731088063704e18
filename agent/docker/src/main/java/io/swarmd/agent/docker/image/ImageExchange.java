package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.agent.image.ClusterImages;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.images.ReceivedBlobs;
import io.swarmd.images.SavedImages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends local images to other nodes, and fetches images from them. Thread-safe. */
public final class ImageExchange implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ImageExchange.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);
  /** Saving an image must not slow down the start of its task. */
  private static final Duration RETENTION_DELAY = Duration.ofSeconds(10);
  private static final Duration RETENTION_INTERVAL = Duration.ofMinutes(10);
  /** Configurable, so that tests need not wait. */
  private static final Duration UPLOAD_SWEEP_INTERVAL =
      Duration.parse(System.getProperty("swarmd.uploads.sweep-period", "PT30M"));

  private final Engine engine;
  private final EngineImages images;
  private final ImageRetention retention;
  private final LocalNames names;
  private final ReceivedBlobs received;
  private final RequestedPulls pulls = new RequestedPulls(this);
  private final ReadPermits permits = new ReadPermits();
  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("image-sweep").factory());
  private final RunningTransfers transfers = new RunningTransfers();
  private volatile ClusterImages cluster = ClusterImages.NONE;

  /**
   * @param directory for blobs of images, which need as much room as the images themselves
   * @throws IOException if the directory cannot be written
   */
  public ImageExchange(Engine engine, Path directory) throws IOException {
    this.engine = engine;
    this.images = new EngineImages(engine, new SavedImages(
        directory.resolve("saved"), id -> engine.open("/images/" + id + "/get").getBody(), InstantSource.system()));
    this.retention = new ImageRetention(images);
    this.names = new LocalNames(images, new OwnTags(directory.resolve("own-tags")));
    this.received = new ReceivedBlobs(directory.resolve("received"), InstantSource.system());
    sweeper.scheduleWithFixedDelay(this::sweep, SWEEP_INTERVAL.toSeconds(), SWEEP_INTERVAL.toSeconds(), TimeUnit.SECONDS);
    sweeper.scheduleWithFixedDelay(
        this::updateRetention, RETENTION_INTERVAL.toSeconds(), RETENTION_INTERVAL.toSeconds(), TimeUnit.SECONDS);
    UploadSweep uploads = new UploadSweep(engine, images);
    sweeper.scheduleWithFixedDelay(
        () -> sweep(uploads), UPLOAD_SWEEP_INTERVAL.toSeconds(), UPLOAD_SWEEP_INTERVAL.toSeconds(), TimeUnit.SECONDS);
  }

  /** Reports that a task runs this local image, which a rollback may need again. */
  public synchronized void markUsed(String reference) {
    if (retention.markUsed(reference) && !sweeper.isShutdown()) {
      var _ = sweeper.schedule(this::updateRetention, RETENTION_DELAY.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private void updateRetention() {
    try {
      retention.update(cluster);
    } catch (RuntimeException failure) {
      log.warn("cannot update the copies of images for rollbacks: {}", failure.getMessage());
    }
  }

  private void sweep() {
    try {
      images.saved().sweep();
      images.saved().retained().trim();
      received.sweep();
    } catch (RuntimeException failure) {
      log.warn("unused blobs of images may be left: {}", failure.getMessage());
    }
  }

  private void sweep(UploadSweep uploads) {
    try {
      uploads.run(cluster);
    } catch (RuntimeException failure) {
      log.warn("unused uploaded directories may be left: {}", failure.getMessage());
    }
  }

  /** Removes the temporary names of transfers that were interrupted before release 0.8. */
  public void removeLeftovers() {
    images.all().flatMap(image -> image.path("RepoDigests").valueStream()).map(JsonNode::asText)
        .filter(EngineImages::isTemporary).toList().forEach(images::removeName);
  }

  public void setCluster(ClusterImages given) {
    cluster = given;
  }

  /** Asks the managers where an image is; see {@link ClusterImages#find}. */
  public Optional<FindImageResponse> find(FindImageRequest request) {
    return cluster.find(request);
  }

  /** The id of a local image, even if the Engine no longer knows the requested digest. */
  public Optional<String> localId(String reference) {
    return images.find(reference).map(EngineImages::id);
  }

  /** The id of an image that another node or a manager described, if the Engine has it. */
  public Optional<String> localId(ImageDescription image) {
    if (image.getManifest().isEmpty()) {
      return image.getId().isEmpty() ? Optional.empty() : localId(image.getId());
    }
    return images.recognize(image).map(EngineImages::id);
  }

  /**
   * Tags an image for a task and returns the name for creating its container.
   *
   * @param offered the source node's description; empty if the image was already local
   */
  public String name(String id, ImageReference wanted, Optional<ImageDescription> offered) {
    // The Engine has an image before its transfer has named it, and only the transfer may move a tag to it.
    transfers.awaitEnd(manifest -> images.withManifest(manifest).map(EngineImages::id).filter(id::equals).isPresent());
    return names.assign(id, wanted, offered, false);
  }

  /** Like {@link #name}, for a newly received image, which may take over a tag set by swarmd. */
  public String nameReceived(String id, ImageReference wanted, Optional<ImageDescription> offered) {
    return names.assign(id, wanted, offered, true);
  }

  ClusterImages cluster() {
    return cluster;
  }

  public OfferedImages offered() {
    return new ImageRequestHandler(images, names, new RegistryLookup(engine), pulls, received, permits);
  }

  Engine engine() {
    return engine;
  }

  EngineImages images() {
    return images;
  }

  ReceivedBlobs received() {
    return received;
  }

  RunningTransfers transfers() {
    return transfers;
  }

  @Override
  public synchronized void close() {
    sweeper.shutdownNow();
  }
}
