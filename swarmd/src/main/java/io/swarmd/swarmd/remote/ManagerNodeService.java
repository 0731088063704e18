package io.swarmd.swarmd.remote;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.api.v1.IdentifyResponse;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.api.v1.UploadImageRequest;
import io.swarmd.api.v1.UploadImageResponse;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.local.ImageLoader;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredPolicy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ManagerNode service. Its calls block. */
public final class ManagerNodeService extends ManagerNodeGrpc.ManagerNodeImplBase {

  private static final Logger log = LoggerFactory.getLogger(ManagerNodeService.class);
  private static final int BUFFER_BYTES = 64 << 10;

  private final Store store;
  private final IdentifyResponse identity;
  private final ImageLoader images;
  private final StoredPolicy policy = new StoredPolicy();

  public ManagerNodeService(Store store, String nodeId, Path certificate, ImageLoader images) {
    this.store = store;
    this.identity =
        IdentifyResponse.newBuilder().setNodeId(nodeId).setCertificatePath(certificate.toAbsolutePath().toString()).build();
    this.images = images;
  }

  @Override
  public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> observer) {
    observer.onNext(identity);
    observer.onCompleted();
  }

  @Override
  public StreamObserver<UploadImageRequest> uploadImage(StreamObserver<UploadImageResponse> observer) {
    // Without a handler, a response to a client that has left would throw.
    ((ServerCallStreamObserver<?>) observer).setOnCancelHandler(() -> {});
    return new Upload(CallingUser.current(), observer);
  }

  private void check(String name, Optional<User> user) {
    StoreView view = store.view();
    UploadRules.check(name, policy.rightsOf(user, view), view.all(Table.SERVICE).stream().map(Service::getSpec));
    boolean runsContainers = view.get(Table.NODE, identity.getNodeId()).map(Node::getDescription)
        .filter(node -> !node.getEngine().getEngineVersion().isEmpty() && !NetworkCarrier.runsProcesses(node)).isPresent();
    if (!runsContainers) {
      throw Status.FAILED_PRECONDITION.withDescription("this manager runs no containers").asRuntimeException();
    }
  }

  /** The call's thread writes to a pipe, and so makes the client wait while the Engine is slower. */
  private final class Upload implements StreamObserver<UploadImageRequest> {

    private final Optional<User> user;
    private final StreamObserver<UploadImageResponse> client;
    private boolean isNamed;
    private OutputStream archive = OutputStream.nullOutputStream();

    Upload(Optional<User> user, StreamObserver<UploadImageResponse> client) {
      this.user = user;
      this.client = client;
    }

    @Override
    public void onNext(UploadImageRequest part) {
      if (!isNamed) {
        begin(part.getName());
        return;
      }
      try {
        part.getData().writeTo(archive);
      } catch (IOException ended) {
        // The loading thread reports why.
      }
    }

    private void begin(String name) {
      isNamed = true;
      try {
        check(name, user);
        if (images.has(name)) {
          client.onCompleted();
          return;
        }
        Pipe pipe = Pipe.open();
        archive = Channels.newOutputStream(pipe.sink());
        client.onNext(UploadImageResponse.getDefaultInstance());
        Thread.ofVirtual().name("image-upload").start(() -> load(name, Channels.newInputStream(pipe.source())));
      } catch (StatusRuntimeException refused) {
        client.onError(refused);
      } catch (IOException failed) {
        client.onError(Status.RESOURCE_EXHAUSTED.withDescription(failed.getMessage()).asRuntimeException());
      }
    }

    private void load(String name, InputStream compressed) {
      try (compressed; InputStream saved = new GZIPInputStream(compressed, BUFFER_BYTES)) {
        images.load(name, saved);
        compressed.transferTo(OutputStream.nullOutputStream());
        log.info("{} uploaded the image {}", user.map(User::getName).orElse("a client of the control socket"), name);
        client.onCompleted();
      } catch (IOException | RuntimeException failed) {
        Status status = failed instanceof IllegalArgumentException ? Status.INVALID_ARGUMENT : Status.ABORTED;
        client.onError(status.withDescription("the manager cannot load the image " + name + ": "
            + Objects.requireNonNullElse(failed.getMessage(), "the archive is incomplete")).asRuntimeException());
      }
    }

    @Override
    public void onCompleted() {
      if (!isNamed) {
        begin("");
      }
      endArchive();
    }

    @Override
    public void onError(Throwable cancelled) {
      endArchive();
    }

    private void endArchive() {
      try {
        archive.close();
      } catch (IOException ended) {
        // It is closed either way.
      }
    }
  }
}
