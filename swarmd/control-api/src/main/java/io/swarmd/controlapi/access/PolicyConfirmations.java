package io.swarmd.controlapi.access;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AwaitEnforcementRequest;
import io.swarmd.api.v1.AwaitEnforcementResponse;
import io.swarmd.api.v1.PolicyEnforcementGrpc;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.forward.LeaderChannels;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks all managers to confirm a change of the access policy (docs/reference/teams/policy.md, 1.8). Thread-safe. */
public final class PolicyConfirmations {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ManagerContext context;
  private final EnforcementService own;
  private final LeaderChannels others;
  private final EventLoop loop;

  public PolicyConfirmations(ManagerContext context, EnforcementService own, LeaderChannels others) {
    this.context = context;
    this.own = own;
    this.others = others;
    this.loop = context.environment().newLoop("policy-confirmations");
  }

  /** Call it after the commit. Completes with the names of the managers that have not confirmed, and never fails. */
  public CompletableFuture<List<String>> unconfirmed() {
    return CompletableFuture.supplyAsync(this::askAll, context.workers()).thenCompose(names -> names);
  }

  private CompletableFuture<List<String>> askAll() {
    // These calls are the node's own, and end when this context is cancelled.
    Context.CancellableContext calls = Context.ROOT.withCancellation();
    loop.schedule(TIMEOUT, calls::close);
    List<CompletableFuture<Optional<String>>> answers = context.managers().members().stream().map(member -> ask(member, calls)
        .handle((_, failure) -> failure == null ? Optional.<String>empty() : Optional.of(nameOf(member)))).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(_ -> answers.stream().flatMap(answer -> answer.join().stream()).sorted().toList());
  }

  private CompletableFuture<Void> ask(Member member, Context calls) {
    Context previous = calls.attach();
    try {
      return member.raftId() == context.managers().ownRaftId() ? own.enforced() : askOther(member);
    } catch (RuntimeException unreachable) {
      return CompletableFuture.failedFuture(unreachable);
    } finally {
      calls.detach(previous);
    }
  }

  private CompletableFuture<Void> askOther(Member member) {
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    PolicyEnforcementGrpc.newStub(others.to(member)).awaitEnforcement(AwaitEnforcementRequest.getDefaultInstance(),
        new StreamObserver<>() {
          @Override
          public void onNext(AwaitEnforcementResponse response) {}

          @Override
          public void onError(Throwable failure) {
            confirmed.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {
            confirmed.complete(null);
          }
        });
    return confirmed;
  }

  private String nameOf(Member member) {
    return NodeName.of(context.store().view().get(Table.NODE, member.nodeId()), member.nodeId());
  }
}
