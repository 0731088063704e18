package io.swarmd.scheduler.waiting;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.ExplainTasksResponse;
import io.swarmd.api.v1.PreviewDrainRequest;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.access.Rights;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.VisibleObjects;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Answers why tasks wait for a node, or will have to. */
public final class WaitingService extends WaitingGrpc.WaitingImplBase {

  /** Tasks that may be asked about in one call. */
  static final int MAX_TASKS = 1000;

  private final ConsistentReads reads;
  private final BiFunction<Service, StoreView, Stream<String>> featureAdvice;

  public WaitingService(Store store, Executor workers) {
    this(store, workers, (_, _) -> Stream.empty());
  }

  /** @param featureAdvice warnings about matters that the scheduler does not know */
  public WaitingService(Store store, Executor workers, BiFunction<Service, StoreView, Stream<String>> featureAdvice) {
    this.reads = new ConsistentReads(store, workers);
    this.featureAdvice = featureAdvice;
  }

  public List<String> advice(Service service, StoreView view) {
    return Stream.concat(featureAdvice.apply(service, view), ServiceAdvice.of(service, view).stream()).toList();
  }

  @Override
  public void explainTasks(ExplainTasksRequest request, StreamObserver<ExplainTasksResponse> observer) {
    if (request.getTaskIdsCount() > MAX_TASKS) {
      ConsistentReads.reject(observer, Status.INVALID_ARGUMENT.withDescription(
          "task_ids: " + request.getTaskIdsCount() + " are too many: ask about " + MAX_TASKS + " tasks at a time"));
    } else {
      reads.respond(observer, (view, rights) -> explain(view, rights, request));
    }
  }

  /** Returns the warnings for a service that this leader has just stored. */
  public CompletableFuture<List<String>> adviseOn(Service stored) {
    return reads.afterCommit(view -> advice(stored, view));
  }

  @Override
  public void previewDrain(PreviewDrainRequest request, StreamObserver<PreviewDrainResponse> observer) {
    reads.respond(observer, (view, rights) -> DrainPreview.of(view, request.getNodeId()));
  }

  private static ExplainTasksResponse explain(StoreView view, Rights rights, ExplainTasksRequest request) {
    VisibleObjects visible = new VisibleObjects(view, rights);
    WaitingReasons reasons = new WaitingReasons(view);
    return ExplainTasksResponse.newBuilder().addAllTasks(request.getTaskIdsList().stream()
        .map(id -> view.get(Table.TASK, id)).flatMap(Optional::stream).filter(visible::sees)
        .map(reasons::of).flatMap(Optional::stream)
        .map(task -> rights.seesAll() ? task : withoutOtherTasks(task)).toList()).build();
  }

  /** The task that holds a port of a node may be another team's. */
  private static WaitingTask withoutOtherTasks(WaitingTask task) {
    WaitingTask.Builder shown = task.toBuilder().setText(withoutHolder(task.getText()));
    shown.getReasonsBuilderList().forEach(reason ->
        reason.getNodesBuilderList().forEach(node -> node.setDetail(withoutHolder(node.getDetail()))));
    return shown.build();
  }

  private static String withoutHolder(String text) {
    return text.replaceAll("held by task \\w+", "held by another task");
  }
}
