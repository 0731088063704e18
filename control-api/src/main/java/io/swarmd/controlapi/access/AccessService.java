package io.swarmd.controlapi.access;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.ApplyPolicyResponse;
import io.swarmd.api.v1.GetPolicyRequest;
import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.RemovePolicyResponse;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Policy;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.group.ManagerGroup;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Stores and shows the access policy. */
public final class AccessService extends AccessGrpc.AccessImplBase {

  private final Calls calls;

  /** @param workers compute and send the responses */
  public AccessService(Environment environment, Store store, ManagerGroup managers, Executor workers) {
    this.calls = new Calls(environment, store, managers, workers);
  }

  @Override
  public void applyPolicy(ApplyPolicyRequest request, StreamObserver<ApplyPolicyResponse> observer) {
    calls.write(observer, () -> {
      Refusal.unlessGiven(request.hasPolicy());
      Policy policy = new Policy(request.getPolicy());
      return tx -> {
        store(tx, policy);
        return ApplyPolicyResponse.getDefaultInstance();
      };
    });
  }

  private static void store(Transaction tx, Policy policy) {
    Optional<Resource> stored = tx.get(Table.RESOURCE, Policy.ID);
    if (stored.isPresent()) {
      tx.update(Table.RESOURCE, policy.toResource(stored));
      return;
    }
    if (tx.get(Table.EXTENSION, Policy.ID).isEmpty()) {
      tx.create(Table.EXTENSION, Policy.EXTENSION);
    }
    tx.create(Table.RESOURCE, policy.toResource(stored));
  }

  @Override
  public void getPolicy(GetPolicyRequest request, StreamObserver<GetPolicyResponse> observer) {
    calls.read(observer, () -> view -> {
      GetPolicyResponse.Builder answer = GetPolicyResponse.newBuilder();
      view.get(Table.RESOURCE, Policy.ID).ifPresent(stored -> answer.setPolicy(Policy.of(stored).message()));
      return answer.build();
    });
  }

  @Override
  public void removePolicy(RemovePolicyRequest request, StreamObserver<RemovePolicyResponse> observer) {
    calls.write(observer, () -> tx -> {
      if (tx.get(Table.RESOURCE, Policy.ID).isPresent()) {
        tx.delete(Table.RESOURCE, Policy.ID);
      }
      return RemovePolicyResponse.getDefaultInstance();
    });
  }
}
