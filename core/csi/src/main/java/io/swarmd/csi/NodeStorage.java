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
   * The plugin services available on this node.
   *
   * @param volumes the plugins that mount volumes here
   * @param controllers the names of plugins whose controller can be called here
   */
  record Offer(List<NodeCSIInfo> volumes, List<String> controllers) {}

  /** The result of a call to a plugin that this node does not have. */
  static <T> CompletableFuture<T> missingDriver() {
    return CompletableFuture.failedFuture(
        Status.UNAVAILABLE.withDescription("the driver does not run on this node").asRuntimeException());
  }

  /** Waits briefly for plugins that have not responded yet. */
  CompletableFuture<Offer> offer();

  /** Adds a listener that is called when a plugin is added, removed or restarted. It must not block. */
  default void onChange(Runnable listener) {}

  /** Whether there is a plugin of this name. */
  default boolean has(String driver) {
    return false;
  }

  /**
   * Mounts a volume that is attached to this node, if it is not mounted already: the mounts of some plugins vanish when the
   * plugin is started again. The result is the directory, or the device, that tasks can use.
   *
   * @param secrets by the keys that the plugin knows
   */
  CompletableFuture<Path> mount(VolumeAssignment volume, Map<String, String> secrets);

  /** Undoes {@link #mount}, even if that did not finish. */
  CompletableFuture<Void> unmount(VolumeAssignment volume);

  /** Calls a plugin's controller. Fails if the plugin does not exist; its own error is returned as a response. */
  CompletableFuture<DriverAnswer> call(DriverCall call);

  @Override
  default void close() {}
}
