package io.swarmd.csi.folders;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.csi.ControllerGetCapabilitiesRequest;
import io.swarmd.api.csi.ControllerGetCapabilitiesResponse;
import io.swarmd.api.csi.ControllerGrpc;
import io.swarmd.api.csi.ControllerPublishVolumeRequest;
import io.swarmd.api.csi.ControllerPublishVolumeResponse;
import io.swarmd.api.csi.ControllerServiceCapability;
import io.swarmd.api.csi.ControllerServiceCapability.RPC;
import io.swarmd.api.csi.ControllerUnpublishVolumeRequest;
import io.swarmd.api.csi.ControllerUnpublishVolumeResponse;
import io.swarmd.api.csi.CreateVolumeRequest;
import io.swarmd.api.csi.CreateVolumeResponse;
import io.swarmd.api.csi.DeleteVolumeRequest;
import io.swarmd.api.csi.DeleteVolumeResponse;
import io.swarmd.api.csi.Topology;
import io.swarmd.api.csi.Volume;
import io.swarmd.api.csi.VolumeCapability.AccessMode.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Creates, attaches and deletes volumes, as strictly as a disk provider: out-of-order calls are rejected. */
final class FolderController extends ControllerGrpc.ControllerImplBase {

  private final FolderStore store;
  private final FolderDriver.Settings settings;

  FolderController(FolderStore store, FolderDriver.Settings settings) {
    this.store = store;
    this.settings = settings;
  }

  @Override
  public void controllerGetCapabilities(
      ControllerGetCapabilitiesRequest request, StreamObserver<ControllerGetCapabilitiesResponse> caller) {
    store.respond(settings.node(), "ControllerGetCapabilities", request, caller, () -> {
      ControllerGetCapabilitiesResponse.Builder answer =
          ControllerGetCapabilitiesResponse.newBuilder().addCapabilities(capability(RPC.Type.CREATE_DELETE_VOLUME));
      if (settings.attaches()) {
        answer.addCapabilities(capability(RPC.Type.PUBLISH_UNPUBLISH_VOLUME));
      }
      return answer.build();
    });
  }

  private static ControllerServiceCapability capability(RPC.Type type) {
    return ControllerServiceCapability.newBuilder().setRpc(RPC.newBuilder().setType(type)).build();
  }

  @Override
  public void createVolume(CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> caller) {
    store.respond(settings.node(), "CreateVolume", request, caller, () -> {
      if (request.getName().isEmpty() || request.getVolumeCapabilitiesCount() == 0) {
        throw FolderStore.rejection(Status.Code.INVALID_ARGUMENT, "a name and a capability are needed");
      }
      String id = "id-" + request.getName();
      Path size = Files.createDirectories(store.volume(id)).resolveSibling(id + ".size");
      long bytes = request.getCapacityRange().getRequiredBytes();
      if (Files.exists(size) && Long.parseLong(Files.readString(size)) != bytes) {
        throw FolderStore.rejection(Status.Code.ALREADY_EXISTS, "volume " + request.getName() + " has another size");
      }
      Files.writeString(size, Long.toString(bytes));
      Volume.Builder volume = Volume.newBuilder().setVolumeId(id).setCapacityBytes(bytes)
          .putVolumeContext("made", "by " + settings.node());
      if (!settings.zone().isEmpty()) {
        volume.addAccessibleTopology(request.getAccessibilityRequirements().getRequisiteList().stream().findFirst()
            .orElse(Topology.newBuilder().putSegments("zone", settings.zone()).build()));
      }
      return CreateVolumeResponse.newBuilder().setVolume(volume).build();
    });
  }

  @Override
  public void deleteVolume(DeleteVolumeRequest request, StreamObserver<DeleteVolumeResponse> caller) {
    store.respond(settings.node(), "DeleteVolume", request, caller, () -> {
      requireDetached(request.getVolumeId(), "");
      FolderStore.run("rm", "-rf", store.volume(request.getVolumeId()).toString(),
          store.volume(request.getVolumeId() + ".size").toString());
      return DeleteVolumeResponse.getDefaultInstance();
    });
  }

  /** @param except a node that may have the volume */
  private void requireDetached(String volume, String except) throws IOException {
    List<String> others = store.attached(volume).stream().filter(node -> !node.equals(except)).toList();
    if (!others.isEmpty()) {
      throw FolderStore.rejection(Status.Code.FAILED_PRECONDITION, "volume " + volume + " is attached to " + others);
    }
  }

  @Override
  public void controllerPublishVolume(
      ControllerPublishVolumeRequest request, StreamObserver<ControllerPublishVolumeResponse> caller) {
    store.respond(settings.node(), "ControllerPublishVolume", request, caller, () -> {
      store.require(request.getVolumeId());
      if (request.getNodeId().isEmpty() || !request.hasVolumeCapability()) {
        throw FolderStore.rejection(Status.Code.INVALID_ARGUMENT, "a node and a capability are needed");
      }
      Mode mode = request.getVolumeCapability().getAccessMode().getMode();
      if (mode == Mode.SINGLE_NODE_WRITER || mode == Mode.SINGLE_NODE_READER_ONLY) {
        requireDetached(request.getVolumeId(), request.getNodeId());
      }
      store.attach(request.getVolumeId(), request.getNodeId());
      return ControllerPublishVolumeResponse.newBuilder().putPublishContext("device", request.getNodeId() + "/0").build();
    });
  }

  /** Without a node, detaches the volume from all, as CSI specifies. */
  @Override
  public void controllerUnpublishVolume(
      ControllerUnpublishVolumeRequest request, StreamObserver<ControllerUnpublishVolumeResponse> caller) {
    store.respond(settings.node(), "ControllerUnpublishVolume", request, caller, () -> {
      for (String node : store.attached(request.getVolumeId())) {
        if (request.getNodeId().isEmpty() || request.getNodeId().equals(node)) {
          store.detach(request.getVolumeId(), node);
        }
      }
      return ControllerUnpublishVolumeResponse.getDefaultInstance();
    });
  }
}
