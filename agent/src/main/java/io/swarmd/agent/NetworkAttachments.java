package io.swarmd.agent;

import io.grpc.Status;
import io.swarmd.agent.network.Attachments;
import io.swarmd.agent.session.SessionLoop;
import io.swarmd.api.AttachNetworkRequest;
import io.swarmd.api.AttachNetworkResponse;
import io.swarmd.api.DetachNetworkRequest;
import io.swarmd.api.DetachNetworkResponse;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.loop.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends attachment requests to the managers over the agent's session. A request fails at once when there is no session; a failed
 * request does not end the session.
 */
public final class NetworkAttachments implements Attachments {

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Set<Status.Code> PERMANENT_FAILURES =
      Set.of(Status.Code.NOT_FOUND, Status.Code.PERMISSION_DENIED, Status.Code.INVALID_ARGUMENT);

  private final EventLoop loop;
  private final SessionLoop session;

  NetworkAttachments(EventLoop loop, SessionLoop session) {
    this.loop = loop;
    this.session = session;
  }

  /** Attaches a container that has no other names than its id. */
  public CompletableFuture<String> attach(String containerId, String network, List<String> addresses) {
    return attach(containerId, network, List.of(), addresses);
  }

  @Override
  public CompletableFuture<String> attach(
      String containerId, String network, List<String> names, List<String> addresses) {
    AttachNetworkRequest request = AttachNetworkRequest.newBuilder().setContainerId(containerId)
        .setConfig(NetworkAttachmentConfig.newBuilder()
            .setTarget(network).addAllAliases(names).addAllAddresses(addresses)).build();
    return CompletableFuture.supplyAsync(() -> session.<AttachNetworkResponse>call(
            (managers, answer) -> managers.attachNetwork(request, answer)), loop)
        .thenCompose(asked -> asked).thenApply(AttachNetworkResponse::getAttachmentId);
  }

  @Override
  public CompletableFuture<Void> detach(String attachmentId) {
    DetachNetworkRequest request = DetachNetworkRequest.newBuilder().setAttachmentId(attachmentId).build();
    return CompletableFuture.supplyAsync(() -> session.<DetachNetworkResponse>call(
            (managers, answer) -> managers.detachNetwork(request, answer)), loop)
        .thenCompose(asked -> asked).thenAccept(done -> {});
  }

  @Override
  public void detachInBackground(String attachmentId) {
    detach(attachmentId).whenComplete((_, failure) -> {
      if (failure != null && !PERMANENT_FAILURES.contains(Status.fromThrowable(failure).getCode())) {
        loop.schedule(RETRY_DELAY, () -> detachInBackground(attachmentId));
      }
    });
  }
}
