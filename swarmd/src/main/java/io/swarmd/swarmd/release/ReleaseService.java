package io.swarmd.swarmd.release;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.GetReleaseRequest;
import io.swarmd.api.v1.GetReleaseResponse;
import io.swarmd.api.v1.ManagerReleaseGrpc;
import io.swarmd.model.release.Release;

/** States the release of a manager. */
public final class ReleaseService extends ManagerReleaseGrpc.ManagerReleaseImplBase {

  private final Release release;

  public ReleaseService(Release release) {
    this.release = release;
  }

  @Override
  public void getRelease(GetReleaseRequest request, StreamObserver<GetReleaseResponse> call) {
    call.onNext(GetReleaseResponse.newBuilder().setRelease(release.number()).build());
    call.onCompleted();
  }
}
