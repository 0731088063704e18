package io.swarmd.web;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.LocalVolumesGrpc;

/** A manager that knows one volume. It has its home on m2 and an old copy on m1; w1 is down. */
final class FakeLocalVolumes extends LocalVolumesGrpc.LocalVolumesImplBase {

  @Override
  public void listLocalVolumes(ListLocalVolumesRequest request, StreamObserver<ListLocalVolumesResponse> observer) {
    ListLocalVolumesResponse.Builder answer = ListLocalVolumesResponse.newBuilder();
    LocalVolume.Builder volume =
        answer.addVolumesBuilder().setName("shop_db").setHasHome(true).setNodeId("m2").setNodeName("m2").setState("in use");
    volume.addUsersBuilder().setServiceName("shop_db");
    if (!request.getStoredOnly()) {
      volume.addCopiesBuilder().setNodeId("m1").setNodeName("m1").putOptions("o", "password=hidden");
      volume.addCopiesBuilder().setNodeId("m2").setNodeName("m2").setMeasured(request.getMeasure()).setSize(2048)
          .setChangedSeconds(7);
      answer.addUnaskedBuilder().setNodeName("w1").setReason("it is down");
    }
    observer.onNext(answer.build());
    observer.onCompleted();
  }
}
