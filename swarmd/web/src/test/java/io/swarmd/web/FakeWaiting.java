package io.swarmd.web;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.ExplainTasksResponse;
import io.swarmd.api.v1.MovedTask;
import io.swarmd.api.v1.PreviewDrainRequest;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.RefusingNode;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.api.v1.WaitingReason;
import io.swarmd.api.v1.WaitingTask;

/** Gives every pending task the same reason, and moves two tasks of a drained node. */
final class FakeWaiting extends WaitingGrpc.WaitingImplBase {

  private static WaitingTask waiting(String taskId) {
    return WaitingTask.newBuilder().setTaskId(taskId).setText("no suitable node (insufficient resources on 2 nodes: m2, m3)")
        .addReasons(WaitingReason.newBuilder().setReason("insufficient resources on 2 nodes").setNodeCount(2)
            .addNodes(RefusingNode.newBuilder().setNodeId("m2").setName("m2").setDetail("0.5 of 1.5 CPUs left"))
            .addNodes(RefusingNode.newBuilder().setNodeId("m3").setName("m3").setDetail("0.2 of 1.5 CPUs left")))
        .build();
  }

  @Override
  public void explainTasks(ExplainTasksRequest request, StreamObserver<ExplainTasksResponse> client) {
    ExplainTasksResponse.Builder answer = ExplainTasksResponse.newBuilder();
    request.getTaskIdsList().forEach(id -> answer.addTasks(waiting(id)));
    client.onNext(answer.build());
    client.onCompleted();
  }

  @Override
  public void previewDrain(PreviewDrainRequest request, StreamObserver<PreviewDrainResponse> client) {
    client.onNext(PreviewDrainResponse.newBuilder()
        .addMoved(MovedTask.newBuilder().setTaskId("task0x1").setNodeId("m2"))
        .addMoved(MovedTask.newBuilder().setTaskId("task0x2").setNodeId("m3"))
        .addWaiting(waiting("task1x1")).addEndingTaskIds("task2x1").build());
    client.onCompleted();
  }
}
