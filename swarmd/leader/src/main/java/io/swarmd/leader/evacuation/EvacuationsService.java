package io.swarmd.leader.evacuation;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.Evacuation.Cause;
import io.swarmd.api.v1.EvacuationProgress;
import io.swarmd.api.v1.EvacuationRequest;
import io.swarmd.api.v1.EvacuationsGrpc;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.controlapi.plan.ManagerAbsence;
import io.swarmd.controlapi.plan.NodePlan;
import io.swarmd.identity.Caller;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.WireTime;
import io.swarmd.scheduler.waiting.DrainPreview;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.image.SoleImages;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;

/** The calls for evacuations. Only the leader responds. */
final class EvacuationsService extends EvacuationsGrpc.EvacuationsImplBase {

  private final ManagerContext manager;
  private final SoleImages images;
  private final Calls calls;

  EvacuationsService(ManagerContext manager, SoleImages images) {
    this.manager = manager;
    this.images = images;
    this.calls = manager.newCalls();
  }

  @Override
  public void planEvacuation(EvacuationRequest request, StreamObserver<ChangePlan> observer) {
    read(request, observer, (node, view) -> new NodePlan(node, view, manager.managers(), images)
        .evacuation(request.getCause(), false, DrainPreview.of(view, node.getId())));
  }

  @Override
  public void getEvacuation(EvacuationRequest request, StreamObserver<EvacuationProgress> observer) {
    read(request, observer,
        (node, view) -> new RemainingWork(node, images.onlyOn(node.getId(), view), view, manager.environment().now()).progress());
  }

  /** Users who may call see every name, but not the driver options that count here. */
  private <R> void read(EvacuationRequest request, StreamObserver<R> observer, BiFunction<Node, StoreView, R> rule) {
    calls.read(observer, () -> {
      check(request);
      return _ -> {
        StoreView view = manager.store().view();
        return rule.apply(Nodes.find(view, request.getNodeId()), view);
      };
    });
  }

  @Override
  public void startEvacuation(EvacuationRequest request, StreamObserver<EvacuationProgress> observer) {
    calls.write(observer, () -> {
      check(request);
      return tx -> start(request, Calls.unfiltered(tx));
    });
  }

  private EvacuationProgress start(EvacuationRequest request, Transaction tx) {
    Node node = Nodes.find(tx, request.getNodeId());
    if (request.getCause() == Cause.DRAIN && !NodeFitness.drained(node)) {
      throw Refusal.failedPrecondition("node " + NodeName.of(node) + " is not drained");
    }
    if (request.getCause() == Cause.REBOOT) {
      new ManagerAbsence(node, manager.managers(), tx).refusal().ifPresent(why -> {
        throw Refusal.failedPrecondition(why);
      });
    }
    tx.update(Table.NODE, Evacuations.startOrSkip(node, request.getCause(), timeout(request), manager.environment().now()));
    return EvacuationProgress.newBuilder().setState(EvacuationProgress.State.MOVING).build();
  }

  @Override
  public void endEvacuation(EvacuationRequest request, StreamObserver<EvacuationProgress> observer) {
    calls.write(observer, () -> {
      check(request);
      return checked -> {
        Transaction tx = Calls.unfiltered(checked);
        Optional.of(Nodes.find(tx, request.getNodeId())).filter(Evacuations::isStopping)
            .ifPresent(node -> tx.update(Table.NODE, Evacuations.end(node)));
        return EvacuationProgress.getDefaultInstance();
      };
    });
  }

  private static Duration timeout(EvacuationRequest request) {
    return request.hasTimeout() ? WireTime.duration(request.getTimeout()) : Evacuations.DEFAULT_TIMEOUT;
  }

  private static void check(EvacuationRequest request) {
    Refusal.unlessGiven(request.getNodeId());
    Caller caller = Caller.current();
    boolean announcesOwnStop = caller.nodeId().equals(request.getNodeId())
        && (request.getCause() == Cause.SHUTDOWN || request.getCause() == Cause.LEAVE);
    if (caller.roles().contains(Caller.WORKER) && !announcesOwnStop) {
      throw Refusal.of(Status.PERMISSION_DENIED, "a worker can only announce that it shuts down or leaves");
    }
    if (request.getCause() == Cause.UNRECOGNIZED) {
      throw Refusal.of(Status.INVALID_ARGUMENT, "cause: unknown value " + request.getCauseValue());
    }
    if (!Evacuations.isValidTimeout(timeout(request))) {
      throw Refusal.of(Status.INVALID_ARGUMENT, "timeout: must be between 0 and 24h");
    }
  }
}
