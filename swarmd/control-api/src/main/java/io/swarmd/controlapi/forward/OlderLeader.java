package io.swarmd.controlapi.forward;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.Volume;
import io.swarmd.model.feature.Need;
import io.swarmd.model.release.Release;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.release.UpgradeGate;
import java.util.Optional;
import java.util.function.Function;

/**
 * Guards calls that a follower forwards to a leader of an older release. That leader accepts labels and fields that it does not
 * know, and ignores them. So the follower rejects them in its place.
 */
record OlderLeader(Store store, Node node) {

  /** Empty unless the leader is older than this manager. */
  static Optional<OlderLeader> of(Store store, Member leader) {
    return store.view().get(Table.NODE, leader.nodeId()).filter(node -> Release.CURRENT.isUnknownTo(node.getDescription()))
        .map(node -> new OlderLeader(store, node));
  }

  /** @param relay forwards the call that it is given */
  <Q, R> ServerCall.Listener<Q> guard(ServerCall<Q, R> call, Function<ServerCall<Q, R>, ServerCall.Listener<Q>> relay) {
    ServerCall<Q, R> naming = new SimpleForwardingServerCall<>(call) {
      @Override
      public void close(Status status, Metadata trailers) {
        super.close(explained(status), trailers);
      }
    };
    return new SimpleForwardingServerCallListener<>(relay.apply(naming)) {
      private Q request;

      @Override
      public void onMessage(Q message) {
        request = message;
        super.onMessage(message);
      }

      // All calls that can be rejected are unary, and their relay sends nothing before this.
      @Override
      public void onHalfClose() {
        if (request == null || rejectionReason(request).isEmpty()) {
          super.onHalfClose();
          return;
        }
        // A manager that has just started may not have applied the leader's upgrade yet.
        Runnable decide = Context.current().wrap(this::rejectOrForward);
        var _ = store.readBarrier().whenComplete((_, _) -> decide.run());
      }

      private void rejectOrForward() {
        if (!call.isCancelled()) {
          rejectionReason(request).ifPresentOrElse(
              why -> call.close(Status.FAILED_PRECONDITION.withDescription(why), new Metadata()), super::onHalfClose);
        }
      }
    };
  }

  /** The caller would assume that gRPC's own message refers to the manager it called. */
  private Status explained(Status status) {
    return status.getCode() == Status.Code.UNIMPLEMENTED && String.valueOf(status.getDescription()).startsWith("Method not found")
        ? status.withDescription("the leader " + Release.nameWithVersion(node) + " cannot do that: it runs an earlier release "
            + "of swarmd; upgrade all managers first") : status;
  }

  private Optional<String> rejectionReason(Object request) {
    StoreView view = store.view();
    Node leader = view.get(Table.NODE, node.getId()).orElse(node);
    return needOf(request, view).filter(need -> need.release().isUnknownTo(leader.getDescription()))
        .flatMap(need -> UpgradeGate.rejection(view, need));
  }

  private static Optional<Need> needOf(Object request, StoreView view) {
    return switch (request) {
      case CreateServiceRequest create -> created(Service.newBuilder().setSpec(create.getSpec()), view);
      case CreateNetworkRequest create -> created(Network.newBuilder().setSpec(create.getSpec()), view);
      case CreateSecretRequest create -> created(Secret.newBuilder().setSpec(create.getSpec()), view);
      case CreateVolumeRequest create -> created(Volume.newBuilder().setSpec(create.getSpec()), view);
      case UpdateServiceRequest update when update.getRollbackTo() != 0 -> Optional.of(Need.ROLLBACK_TO_VERSION);
      case UpdateServiceRequest update ->
          Need.ofLabels(view.get(Table.SERVICE, update.getServiceId()).orElse(Service.getDefaultInstance()), update.getSpec());
      case UpdateSecretRequest update -> view.get(Table.SECRET, update.getSecretId()).flatMap(stored ->
          newData(stored.getSpec().getData(), update.getSpec().getData(), "secret " + Table.SECRET.objectName(stored))
              .or(() -> UpgradeGate.needOf(view, stored, Secret.newBuilder().setSpec(update.getSpec()).build())));
      case UpdateConfigRequest update -> view.get(Table.CONFIG, update.getConfigId()).flatMap(stored ->
          newData(stored.getSpec().getData(), update.getSpec().getData(), "config " + Table.CONFIG.objectName(stored)));
      default -> Optional.empty();
    };
  }

  private static Optional<Need> created(Message.Builder object, StoreView view) {
    return UpgradeGate.needOf(view, object.getDefaultInstanceForType(), object.build());
  }

  private static Optional<Need> newData(ByteString stored, ByteString requested, String object) {
    return requested.isEmpty() || requested.equals(stored) ? Optional.empty()
        : Optional.of(new Need(Release.THIRD, "new data for " + object));
  }
}
