package io.swarmd.csi;

import io.grpc.Status;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The CSI plugins of a node, as its agent uses them. No method blocks. Every call may be retried; {@link DriverFailure}
 * classifies failures.
 */
public interface NodeStorage extends AutoCloseable {

  /** A node without CSI plugins. */
  NodeStorage NONE = new NodeStorage() {

    @Override
    public CompletableFuture<Offer> offer() {
      return CompletableFuture.completedFuture(new Offer(List.of(), List.of()));
    }

    @Override
    public CompletableFuture<Path> mount(VolumeAssignment volume, Map<String, String> secrets) {
      return missingDriver();
    }

    @Override
    public CompletableFuture<Void> unmount(VolumeAssignment volume) {
      return missingDriver();
    }

    @Override
    public CompletableFuture<DriverAnswer> call(DriverCall call) {
      return missingDriver();
    }
  };

  /**
   * What drivers do for the swarm on this node.
   *
   * @param volumes the drivers that mount volumes here
   * @param controllers the names of drivers whose controller can be called here
   */
  record Offer(List<NodeCSIInfo> volumes, List<String> controllers) {}

  /** The outcome of calls to a driver that this node does not have. */
  static <T> CompletableFuture<T> missingDriver() {
    return CompletableFuture.failedFuture(
        Status.UNAVAILABLE.withDescription("the driver does not run on this node").asRuntimeException());
  }

  /** Waits a little for drivers that have not answered yet. */
  CompletableFuture<Offer> offer();

  /** Adds a listener, which is called when a driver came, went or was started again. It must not block. */
  default void onChange(Runnable listener) {}

  /** Whether there is a driver of this name. */
  default boolean has(String driver) {
    return false;
  }

  /**
   * Mounts a volume that is attached to this node, if it is not mounted already: the mounts of some drivers vanish when the
   * driver is started again. The result is the folder, or the device, that tasks can use.
   *
   * @param secrets by the keys that the driver knows
   */
  CompletableFuture<Path> mount(VolumeAssignment volume, Map<String, String> secrets);

  /** Takes back all that {@link #mount} did, or began. */
  CompletableFuture<Void> unmount(VolumeAssignment volume);

  /** Calls the controller of a driver. Fails if the driver does not exist; its own failure is an answer. */
  CompletableFuture<DriverAnswer> call(DriverCall call);

  @Override
  default void close() {}
}
