package io.swarmd.dockerapi.cluster;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.HistoryGrpc;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.PlansGrpc;
import io.swarmd.api.v1.PolicyEnforcementGrpc;
import io.swarmd.api.v1.RoutesGrpc;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.UsageGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.api.v1.WaitingGrpc;
import io.swarmd.proto.CallingUser;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * gRPC clients for the managers' services. They call this node's own manager, which forwards to the leader where needed.
 *
 * @param channel to the manager; throws a {@link io.swarmd.dockerapi.http.Failure} while this node has none
 */
public record Managers(Supplier<Channel> channel) {

  /** Deadline of calls, the same as in Docker Engine; streams have none. */
  private static final long SECONDS = 20;
  private static final long IMAGE_MINUTES = 10;

  /**
   * Returns clients that name the user of the current request in each call. On a thread that serves no request they name
   * {@link CallingUser#UNKNOWN}, which has no rights under a policy: use {@link #as} there.
   */
  public Managers forUsers() {
    return naming(() -> CallingUser.current().orElse(CallingUser.UNKNOWN));
  }

  /** Returns clients that name this user in each call, on any thread. Call it on the node's own clients. */
  public Managers as(User user) {
    return naming(() -> user);
  }

  private Managers naming(Supplier<User> user) {
    ClientInterceptor sending = CallingUser.sending(user);
    return new Managers(() -> ClientInterceptors.intercept(channel.get(), sending));
  }

  /** The access policy; only managers of swarmd have this service. */
  public AccessGrpc.AccessBlockingStub access() {
    return AccessGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  public PolicyEnforcementGrpc.PolicyEnforcementBlockingStub enforcement() {
    return PolicyEnforcementGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  public ControlGrpc.ControlBlockingStub control() {
    return ControlGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
        .withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  public CAGrpc.CABlockingStub authority() {
    return CAGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  public LogsGrpc.LogsBlockingStub logs() {
    return LogsGrpc.newBlockingStub(channel.get()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Only managers of swarmd have this service. */
  public WaitingGrpc.WaitingBlockingStub waiting() {
    return WaitingGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  /** What tasks use; only managers of swarmd have this service. */
  public UsageGrpc.UsageBlockingStub usage() {
    return UsageGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
        .withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Connections to tasks, without a deadline; only managers of swarmd have this service. */
  public TaskConnectionsGrpc.TaskConnectionsBlockingV2Stub connections() {
    return TaskConnectionsGrpc.newBlockingV2Stub(channel.get());
  }

  /**
   * Images of nodes. The deadline is long, as a node may have to save an image first. Only managers of swarmd have this service.
   */
  public ImagesGrpc.ImagesBlockingStub images() {
    return ImagesGrpc.newBlockingStub(channel.get()).withDeadlineAfter(IMAGE_MINUTES, TimeUnit.MINUTES)
        .withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Only managers of swarmd have this service. They wait for all nodes, so the deadline is longer. */
  public LocalVolumesGrpc.LocalVolumesBlockingStub localVolumes() {
    return LocalVolumesGrpc.newBlockingStub(channel.get()).withDeadlineAfter(2 * SECONDS, TimeUnit.SECONDS)
        .withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Only managers of swarmd have this service. */
  public RoutesGrpc.RoutesBlockingStub routes() {
    return RoutesGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  public VolumeHomesGrpc.VolumeHomesBlockingStub volumeHomes() {
    return VolumeHomesGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  public StatusesGrpc.StatusesBlockingStub statuses() {
    return StatusesGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
        .withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  public HistoryGrpc.HistoryBlockingStub history() {
    return HistoryGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  public PlansGrpc.PlansBlockingStub plans() {
    return PlansGrpc.newBlockingStub(channel.get()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
  }

  /** A plan waits for nodes to report images and ports, so the deadline is longer. */
  public StacksGrpc.StacksBlockingStub stacks() {
    return StacksGrpc.newBlockingStub(channel.get()).withDeadlineAfter(2 * SECONDS, TimeUnit.SECONDS);
  }

  /** These calls wait for a backup target, so the deadline is longer. */
  public VolumeBackupsGrpc.VolumeBackupsBlockingStub volumeBackups() {
    return VolumeBackupsGrpc.newBlockingStub(channel.get()).withDeadlineAfter(2 * SECONDS, TimeUnit.SECONDS);
  }

  public WatchGrpc.WatchBlockingStub watch() {
    return WatchGrpc.newBlockingStub(channel.get()).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }
}
