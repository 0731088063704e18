package io.swarmd.csi.folders;

import com.google.protobuf.BoolValue;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.csi.GetPluginCapabilitiesRequest;
import io.swarmd.api.csi.GetPluginCapabilitiesResponse;
import io.swarmd.api.csi.GetPluginInfoRequest;
import io.swarmd.api.csi.GetPluginInfoResponse;
import io.swarmd.api.csi.IdentityGrpc;
import io.swarmd.api.csi.PluginCapability;
import io.swarmd.api.csi.PluginCapability.Service;
import io.swarmd.api.csi.ProbeRequest;
import io.swarmd.api.csi.ProbeResponse;

/** The CSI Identity service. */
final class FolderIdentity extends IdentityGrpc.IdentityImplBase {

  private final FolderStore store;
  private final FolderDriver.Settings settings;

  FolderIdentity(FolderStore store, FolderDriver.Settings settings) {
    this.store = store;
    this.settings = settings;
  }

  @Override
  public void getPluginInfo(GetPluginInfoRequest request, StreamObserver<GetPluginInfoResponse> caller) {
    store.respond(settings.node(), "GetPluginInfo", request, caller,
        () -> GetPluginInfoResponse.newBuilder().setName("folders.test").setVendorVersion("1").build());
  }

  @Override
  public void probe(ProbeRequest request, StreamObserver<ProbeResponse> caller) {
    store.respond(settings.node(), "Probe", request, caller,
        () -> ProbeResponse.newBuilder().setReady(BoolValue.of(true)).build());
  }

  @Override
  public void getPluginCapabilities(
      GetPluginCapabilitiesRequest request, StreamObserver<GetPluginCapabilitiesResponse> caller) {
    store.respond(settings.node(), "GetPluginCapabilities", request, caller, () -> {
      GetPluginCapabilitiesResponse.Builder answer =
          GetPluginCapabilitiesResponse.newBuilder().addCapabilities(service(Service.Type.CONTROLLER_SERVICE));
      if (!settings.zone().isEmpty()) {
        answer.addCapabilities(service(Service.Type.VOLUME_ACCESSIBILITY_CONSTRAINTS));
      }
      return answer.build();
    });
  }

  private static PluginCapability service(Service.Type type) {
    return PluginCapability.newBuilder().setService(Service.newBuilder().setType(type)).build();
  }
}
