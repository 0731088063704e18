package io.swarmd.agent.image;

import io.grpc.StatusRuntimeException;
import io.swarmd.agent.dispatch.ManagerRpc;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageSourcesGrpc;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.ReadImageRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Finds and reads the images of other nodes through the managers. */
public record ManagersImages(ManagerRpc managers) implements ClusterImages {

  /** The leader responds sooner, even if only to tell the node to wait. */
  private static final int FIND_TIMEOUT_SECONDS = 60;

  @Override
  public Optional<FindImageResponse> find(FindImageRequest request) {
    try {
      return Optional.of(managers.call(
          channel -> ImageSourcesGrpc.newBlockingStub(channel).withDeadlineAfter(FIND_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .find(request)));
    } catch (StatusRuntimeException failure) {
      String reason = ManagerRpc.reason(failure.getStatus());
      return switch (failure.getStatus().getCode()) {
        case UNIMPLEMENTED -> Optional.empty();
        case NOT_FOUND -> throw new IllegalStateException(reason, failure);
        default -> throw new TemporaryFailure("no manager can locate the image: " + reason, failure);
      };
    }
  }

  @Override
  public InputStream read(ReadImageRequest request) throws IOException {
    return managers.stream(channel -> ImagesGrpc.newBlockingV2Stub(channel).read(request));
  }

  @Override
  public Optional<NodeImages> selectNeeded(NodeImages images) {
    try {
      return Optional.of(managers.call(channel -> ImageSourcesGrpc.newBlockingStub(channel)
          .withDeadlineAfter(FIND_TIMEOUT_SECONDS, TimeUnit.SECONDS).selectNeeded(images)));
    } catch (StatusRuntimeException unknown) {
      return Optional.empty();
    }
  }
}
