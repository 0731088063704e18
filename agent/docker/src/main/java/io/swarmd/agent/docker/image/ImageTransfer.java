package io.swarmd.agent.docker.image;

import com.github.dockerjava.api.model.AuthConfig;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.images.BlobSources;
import io.swarmd.images.CompressedBlobs;
import io.swarmd.images.LoopbackRegistry;
import io.swarmd.images.Manifest;
import io.swarmd.images.ReceivedImage;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Fetches one image from other nodes. The Engine pulls it from the loopback registry, which fetches the missing blobs. */
public final class ImageTransfer implements BlobSources {

  /** The Engine abandons a layer after a few failures, even if valid data has arrived by then. */
  private static final int ATTEMPTS = 3;

  private final ImageExchange exchange;
  private final String taskId;
  private final String name;
  private final TransferProgress progress;
  private final ImageDescription image;
  private final Manifest manifest;
  private final Set<String> failed = new LinkedHashSet<>();
  private NodeSource source;
  private Optional<IOException> end = Optional.empty();
  private volatile Download download = new Download();
  private volatile boolean cancelled;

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
    this.manifest = new Manifest(image.getMediaType(), image.getManifest().toStringUtf8());
    this.source = new NodeSource(first);
  }

  /**
   * Pulls the image unless the Engine has it, and has it named; blocks.
   *
   * @param naming gives a name to the image with this id
   * @throws IllegalStateException if the transfer fails
   * @throws CancellationException after {@link #cancel}
   */
  public <T> T run(Function<String, T> naming) {
    if (!manifest.digest().equals(image.getDigest())) {
      throw new IllegalStateException(source.node.getNodeName() + " describes another image than " + image.getDigest());
    }
    return exchange.transfers().run(manifest, this::checkNotCancelled,
        () -> exchange.images().idOf(manifest).map(naming).orElseGet(() -> pullAndName(naming)));
  }

  /**
   * The temporary name is removed once the image has another one. Only the transfer that pulled it may do so: Podman finds the
   * image by the digest also without that name, and would remove the image itself.
   */
  private <T> T pullAndName(Function<String, T> naming) {
    EngineImages.TemporaryName temporary = new EngineImages.TemporaryName(exchange.registry().address(), manifest.digest());
    T named = naming.apply(pull(temporary));
    exchange.images().removeName(temporary.text());
    return named;
  }

  private void checkNotCancelled() {
    if (cancelled) {
      throw new CancellationException("the pull was cancelled");
    }
  }

  private String pull(EngineImages.TemporaryName temporary) {
    LoopbackRegistry registry = exchange.registry();
    ReceivedImage coming = exchange.received().receive(manifest, this, new EngineBlobs(exchange.images()));
    try (LoopbackRegistry.Login login = registry.admit(coming)) {
      AuthConfig own = new AuthConfig().withRegistryAddress(registry.address())
          .withUsername(login.user()).withPassword(login.password());
      pull(temporary, own);
      String id = EngineImages.id(exchange.images().inspect(temporary.text())
          .orElseThrow(() -> new IllegalStateException("the Engine does not keep image " + name)));
      exchange.images().remember(id, manifest, image.getRegistryNamesList());
      return id;
    } catch (IOException unwritten) {
      throw new IllegalStateException("image " + name + " cannot be recorded: " + unwritten.getMessage(), unwritten);
    } finally {
      coming.finish();
    }
  }

  private void pull(EngineImages.TemporaryName temporary, AuthConfig login) {
    for (int attempt = 1; ; attempt++) {
      download = new Download();
      checkNotCancelled();
      try {
        download.runWithoutTls(exchange.engine(), temporary.repository(), temporary.digest(), login);
        return;
      } catch (CancellationException | TemporaryFailure passed) {
        throw passed;
      } catch (RuntimeException failure) {
        if (attempt == ATTEMPTS || terminalFailure().isPresent()) {
          throw failure;
        }
      }
    }
  }

  private synchronized Optional<IOException> terminalFailure() {
    return end;
  }

  /** Cancels {@link #run}. In-flight blobs are kept for a while. */
  public void cancel() {
    cancelled = true;
    download.close();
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
      if (cancelled) {
        throw new IOException("no task needs the image any more");
      }
      return taken;
    }
  }

  @Override
  public synchronized Source current() throws IOException {
    if (cancelled) {
      throw new IOException("no task needs the image any more");
    }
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

  /** Aborts the pull, which the Engine would retry for minutes. */
  @Override
  public void abort(IOException reason) {
    synchronized (this) {
      end = Optional.of(reason);
    }
    download.fail(new IllegalStateException(reason.getMessage(), reason));
  }
}
