package io.swarmd.agent.docker;

import io.grpc.Status;
import io.swarmd.agent.network.Attachments;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.NetworkAttachmentSpec;
import io.swarmd.api.Task;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Fake managers of one node, which allow its containers in a network named "front" only. */
final class OneNodesManagers implements Attachments {

  /** By task id. */
  final Map<String, Task.Builder> held = new ConcurrentHashMap<>();
  private final AtomicInteger last = new AtomicInteger();
  private final Consumer<Task.Builder> assign;
  private final Consumer<Task.Builder> remove;

  OneNodesManagers(Consumer<Task.Builder> assign, Consumer<Task.Builder> remove) {
    this.assign = assign;
    this.remove = remove;
  }

  @Override
  public CompletableFuture<String> attach(
      String containerId, String network, List<String> names, List<String> addresses) {
    if (!network.equals("id-front")) {
      return CompletableFuture.failedFuture(Status.PERMISSION_DENIED
          .withDescription("network " + network + " not manually attachable").asRuntimeException());
    }
    int number = last.incrementAndGet();
    NetworkAttachment.Builder place = NetworkedEngine.overlay("front", "10.9.0." + number + "/24")
        .addAllAliases(names);
    Task.Builder task = Task.newBuilder().setId("attachment" + number).addNetworks(place);
    task.getSpecBuilder().setAttachment(NetworkAttachmentSpec.newBuilder().setContainerId(containerId));
    held.put(task.getId(), task);
    assign.accept(task);
    return CompletableFuture.completedFuture(task.getId());
  }

  @Override
  public CompletableFuture<Void> detach(String attachmentId) {
    Task.Builder task = held.remove(attachmentId);
    if (task != null) {
      remove.accept(task);
    }
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void detachInBackground(String attachmentId) {
    var _ = detach(attachmentId);
  }
}
