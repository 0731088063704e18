package io.swarmd.web;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.UsageGrpc;
import io.swarmd.api.v1.UsageRates;

/** A leader with metrics for task t1 of service s1 on node m1. */
final class FakeUsage extends UsageGrpc.UsageImplBase {

  private static final UsageRates USE = UsageRates.newBuilder().setCpus(0.25).setMemoryBytes(64 << 20).setSent(0).build();

  @Override
  public void listUsage(ListUsageRequest request, StreamObserver<ListUsageResponse> observer) {
    ListUsageResponse.Builder answer = ListUsageResponse.newBuilder();
    if ("s1".startsWith(request.getServiceId()) && "m1".startsWith(request.getNodeId())) {
      answer.addServicesBuilder().setId("s1").setTasks(1).setUse(USE);
      answer.addNodesBuilder().setId("m1").setTasks(1).setUse(USE);
      if (request.getTasks()) {
        answer.addTasksBuilder().setId("t1").setTasks(1).setUse(USE).getRequestsBuilder().setBad(3).setAll(40);
      }
      if (request.getHistory()) {
        answer.addHistoryBuilder().setSecondsAgo(10).setTasks(1).getUseBuilder().setMemoryBytes(1024);
        answer.addHistoryBuilder().setSecondsAgo(0).setTasks(1).setUse(USE);
      }
    }
    observer.onNext(answer.build());
    observer.onCompleted();
  }
}
