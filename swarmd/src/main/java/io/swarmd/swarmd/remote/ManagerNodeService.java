package io.swarmd.swarmd.remote;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.v1.FileBlob;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.api.v1.IdentifyResponse;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.api.v1.UploadDirectoryRequest;
import io.swarmd.api.v1.UploadDirectoryResponse;
import io.swarmd.api.v1.UploadImageRequest;
import io.swarmd.api.v1.UploadImageResponse;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.local.DirectoryImage;
import io.swarmd.dockerapi.local.ImageLoader;
import io.swarmd.model.files.Upload;
import io.swarmd.model.files.UploadListing;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredPolicy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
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
    Optional<User> user = CallingUser.current();
    return StreamedUpload.start(observer, UploadImageRequest::getData, upload -> {
      String name = upload.next().getName();
      check(name, user);
      if (!images.has(name)) {
        observer.onNext(UploadImageResponse.getDefaultInstance());
        load(name, user, upload, saved -> images.load(name, saved));
      }
    });
  }

  @Override
  public StreamObserver<UploadDirectoryRequest> uploadDirectory(StreamObserver<UploadDirectoryResponse> observer) {
    Optional<User> user = CallingUser.current();
    return StreamedUpload.start(observer, UploadDirectoryRequest::getData, upload -> {
      String name = upload.next().getName();
      check(name, user);
      if (!Upload.isImage(name)) {
        throw Status.INVALID_ARGUMENT.withDescription("name must be STACK-upload.HASH:VERSION").asRuntimeException();
      }
      if (images.has(name)) {
        return;
      }
      observer.onNext(UploadDirectoryResponse.getDefaultInstance());
      UploadListing listing = UploadListing.parse(upload.next().getListing(), name);
      try (DirectoryImage image = new DirectoryImage(images, name, listing)) {
        observer.onNext(UploadDirectoryResponse.newBuilder().setNeeded(positions(image.findMissing(), listing.blobs())).build());
        load(name, user, upload, image::build);
      }
    });
  }

  private static ByteString positions(List<FileBlob> some, List<FileBlob> all) {
    Set<FileBlob> wanted = Set.copyOf(some);
    BitSet positions = new BitSet();
    IntStream.range(0, all.size()).filter(at -> wanted.contains(all.get(at))).forEach(positions::set);
    return ByteString.copyFrom(positions.toByteArray());
  }

  private interface Loader {
    void load(InputStream data) throws IOException;
  }

  private static void load(String name, Optional<User> user, StreamedUpload<?> upload, Loader loader) {
    try (InputStream data = new GZIPInputStream(upload.data(), BUFFER_BYTES)) {
      loader.load(data);
      upload.data().transferTo(OutputStream.nullOutputStream());
      log.info("{} uploaded the image {}", user.map(User::getName).orElse("a client of the control socket"), name);
    } catch (IOException | RuntimeException failed) {
      Status status = failed instanceof IllegalArgumentException ? Status.INVALID_ARGUMENT : Status.ABORTED;
      throw status.withDescription("the manager cannot load the image " + name + ": "
          + Objects.requireNonNullElse(failed.getMessage(), "the archive is incomplete")).asRuntimeException();
    }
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
}
