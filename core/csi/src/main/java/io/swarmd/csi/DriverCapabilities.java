package io.swarmd.csi;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.swarmd.api.csi.ControllerGetCapabilitiesRequest;
import io.swarmd.api.csi.ControllerGetCapabilitiesResponse;
import io.swarmd.api.csi.ControllerGrpc;
import io.swarmd.api.csi.ControllerServiceCapability;
import io.swarmd.api.csi.GetPluginCapabilitiesRequest;
import io.swarmd.api.csi.IdentityGrpc;
import io.swarmd.api.csi.NodeGetCapabilitiesRequest;
import io.swarmd.api.csi.NodeGetCapabilitiesResponse;
import io.swarmd.api.csi.NodeGetInfoRequest;
import io.swarmd.api.csi.NodeGetInfoResponse;
import io.swarmd.api.csi.NodeGrpc;
import io.swarmd.api.csi.NodeServiceCapability;
import io.swarmd.api.csi.PluginCapability.Service;
import io.swarmd.api.csi.ProbeRequest;
import io.swarmd.loop.FailureCause;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The capabilities of a CSI plugin.
 *
 * @param controller empty if its controller runs elsewhere
 * @param node empty if it cannot mount volumes here, as with controller-only plugins
 */
public record DriverCapabilities(Optional<Controller> controller, Optional<OnNode> node) {

  /**
   * @param creates whether it creates and deletes volumes
   * @param attaches whether a volume must be attached to a node before it is mounted there
   */
  public record Controller(boolean creates, boolean attaches) {

    /** For a plugin that only mounts existing volumes. All its instances report this, on every node. */
    public static final Controller NONE = new Controller(false, false);

    public static Controller of(ControllerGetCapabilitiesResponse response) {
      return new Controller(has(response, ControllerServiceCapability.RPC.Type.CREATE_DELETE_VOLUME),
          has(response, ControllerServiceCapability.RPC.Type.PUBLISH_UNPUBLISH_VOLUME));
    }

    private static boolean has(ControllerGetCapabilitiesResponse response, ControllerServiceCapability.RPC.Type type) {
      return response.getCapabilitiesList().stream().anyMatch(capability -> capability.getRpc().getType() == type);
    }
  }

  /**
   * @param stages whether a volume is mounted in a staging directory first
   * @param info the plugin's id and description of this node
   */
  public record OnNode(boolean stages, NodeGetInfoResponse info) {

    private static boolean stages(NodeGetCapabilitiesResponse response) {
      return response.getCapabilitiesList().stream().anyMatch(
          capability -> capability.getRpc().getType() == NodeServiceCapability.RPC.Type.STAGE_UNSTAGE_VOLUME);
    }
  }

  /** Fails with UNAVAILABLE if the plugin is not ready yet. */
  static CompletableFuture<DriverCapabilities> query(Driver driver) {
    return driver.query(IdentityGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance()).thenCompose(response -> {
      if (response.hasReady() && !response.getReady().getValue()) {
        throw Status.UNAVAILABLE.withDescription("the driver is not ready yet").asRuntimeException();
      }
      return controller(driver);
    }).thenCompose(controller -> node(driver).thenApply(node -> new DriverCapabilities(controller, node)));
  }

  /** Some plugins report a controller even where they were started without it. */
  private static CompletableFuture<Optional<Controller>> controller(Driver driver) {
    return driver.query(IdentityGrpc.getGetPluginCapabilitiesMethod(), GetPluginCapabilitiesRequest.getDefaultInstance())
        .thenCompose(response -> response.getCapabilitiesList().stream()
            .noneMatch(capability -> capability.getService().getType() == Service.Type.CONTROLLER_SERVICE)
            ? CompletableFuture.completedFuture(Optional.of(Controller.NONE))
            : queryIfImplemented(driver, ControllerGrpc.getControllerGetCapabilitiesMethod(),
                ControllerGetCapabilitiesRequest.getDefaultInstance()).thenApply(found -> found.map(Controller::of)));
  }

  private static CompletableFuture<Optional<OnNode>> node(Driver driver) {
    return queryIfImplemented(driver, NodeGrpc.getNodeGetInfoMethod(), NodeGetInfoRequest.getDefaultInstance())
        .thenCompose(info ->
        info.isEmpty() ? CompletableFuture.completedFuture(Optional.empty())
            : driver.query(NodeGrpc.getNodeGetCapabilitiesMethod(), NodeGetCapabilitiesRequest.getDefaultInstance())
                .thenApply(response -> Optional.of(new OnNode(OnNode.stages(response), info.get()))));
  }

  /** Empty if the plugin does not have the method. */
  private static <Q, A> CompletableFuture<Optional<A>> queryIfImplemented(Driver driver, MethodDescriptor<Q, A> method,
      Q request) {
    return driver.query(method, request).thenApply(Optional::of).exceptionallyCompose(failure ->
        Status.fromThrowable(FailureCause.of(failure)).getCode() == Status.Code.UNIMPLEMENTED
            ? CompletableFuture.completedFuture(Optional.empty()) : CompletableFuture.failedFuture(FailureCause.of(failure)));
  }
}
