package io.swarmd.dispatcher.image;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageSourcesGrpc;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.identity.Caller;
import io.swarmd.identity.transport.Responses;
import java.util.Optional;
import java.util.function.Supplier;

/** The ImageSources service of a manager. It exists once and hands each call to the {@link ImageFinder} of the current term. */
public final class ImageSourcesService extends ImageSourcesGrpc.ImageSourcesImplBase {

  private static final Status NOT_LEADING = Status.UNAVAILABLE.withDescription("this manager does not lead");

  private final Supplier<Optional<ImageFinder>> leading;

  public ImageSourcesService(Supplier<Optional<ImageFinder>> leading) {
    this.leading = leading;
  }

  @Override
  public void find(FindImageRequest request, StreamObserver<FindImageResponse> observer) {
    String nodeId = Caller.current().nodeId();
    leading.get().ifPresentOrElse(
        finder -> Responses.sendLater(observer, finder.find(nodeId, request)),
        () -> observer.onError(NOT_LEADING.asRuntimeException()));
  }

  @Override
  public void selectNeeded(NodeImages request, StreamObserver<NodeImages> observer) {
    leading.get().ifPresentOrElse(
        finder -> Responses.sendLater(observer, finder.selectNeeded(request)),
        () -> observer.onError(NOT_LEADING.asRuntimeException()));
  }
}
