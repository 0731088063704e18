package io.swarmd.csi.folders;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.csi.NodeGetCapabilitiesRequest;
import io.swarmd.api.csi.NodeGetCapabilitiesResponse;
import io.swarmd.api.csi.NodeGetInfoRequest;
import io.swarmd.api.csi.NodeGetInfoResponse;
import io.swarmd.api.csi.NodeGrpc;
import io.swarmd.api.csi.NodePublishVolumeRequest;
import io.swarmd.api.csi.NodePublishVolumeResponse;
import io.swarmd.api.csi.NodeServiceCapability;
import io.swarmd.api.csi.NodeServiceCapability.RPC;
import io.swarmd.api.csi.NodeStageVolumeRequest;
import io.swarmd.api.csi.NodeStageVolumeResponse;
import io.swarmd.api.csi.NodeUnpublishVolumeRequest;
import io.swarmd.api.csi.NodeUnpublishVolumeResponse;
import io.swarmd.api.csi.NodeUnstageVolumeRequest;
import io.swarmd.api.csi.NodeUnstageVolumeResponse;
import io.swarmd.api.csi.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Mounts volumes on its node, which needs root. */
final class FolderNode extends NodeGrpc.NodeImplBase {

  private static final String DISK_BYTES = "1M";

  private final FolderStore store;
  private final FolderDriver.Settings settings;

  FolderNode(FolderStore store, FolderDriver.Settings settings) {
    this.store = store;
    this.settings = settings;
  }

  @Override
  public void nodeGetInfo(NodeGetInfoRequest request, StreamObserver<NodeGetInfoResponse> caller) {
    store.respond(settings.node(), "NodeGetInfo", request, caller, () -> {
      NodeGetInfoResponse.Builder info =
          NodeGetInfoResponse.newBuilder().setNodeId(settings.node()).setMaxVolumesPerNode(settings.volumesMax());
      if (!settings.zone().isEmpty()) {
        info.setAccessibleTopology(Topology.newBuilder().putSegments("zone", settings.zone()));
      }
      return info.build();
    });
  }

  @Override
  public void nodeGetCapabilities(
      NodeGetCapabilitiesRequest request, StreamObserver<NodeGetCapabilitiesResponse> caller) {
    store.respond(settings.node(), "NodeGetCapabilities", request, caller, () -> {
      NodeGetCapabilitiesResponse.Builder answer = NodeGetCapabilitiesResponse.newBuilder();
      if (settings.stages()) {
        answer.addCapabilities(NodeServiceCapability.newBuilder()
            .setRpc(RPC.newBuilder().setType(RPC.Type.STAGE_UNSTAGE_VOLUME)));
      }
      return answer.build();
    });
  }

  @Override
  public void nodeStageVolume(NodeStageVolumeRequest request, StreamObserver<NodeStageVolumeResponse> caller) {
    store.respond(settings.node(), "NodeStageVolume", request, caller, () -> {
      Path content = store.require(request.getVolumeId());
      requireAttached(request.getVolumeId());
      if (!Files.isDirectory(Path.of(request.getStagingTargetPath()))) {
        throw FolderStore.rejection(Status.Code.FAILED_PRECONDITION, "the staging folder does not exist");
      }
      if (!request.getVolumeCapability().hasBlock()) {
        bind(content.toString(), request.getStagingTargetPath(), false);
      }
      return NodeStageVolumeResponse.getDefaultInstance();
    });
  }

  private void requireAttached(String volume) throws IOException {
    if (settings.attaches() && !store.attached(volume).contains(settings.node())) {
      throw FolderStore.rejection(Status.Code.FAILED_PRECONDITION, "volume " + volume + " is not attached to this node");
    }
  }

  @Override
  public void nodePublishVolume(NodePublishVolumeRequest request, StreamObserver<NodePublishVolumeResponse> caller) {
    store.respond(settings.node(), "NodePublishVolume", request, caller, () -> {
      Path content = store.require(request.getVolumeId());
      requireAttached(request.getVolumeId());
      if (request.getVolumeCapability().hasBlock()) {
        publishDisk(content.resolve("disk"), Path.of(request.getTargetPath()));
        return NodePublishVolumeResponse.getDefaultInstance();
      }
      if (settings.stages() && !FolderStore.isMounted(request.getStagingTargetPath())) {
        throw FolderStore.rejection(Status.Code.FAILED_PRECONDITION, "volume " + request.getVolumeId() + " is not staged");
      }
      if (!Files.exists(Path.of(request.getTargetPath()))) {
        // The caller must create the parents.
        Files.createDirectory(Path.of(request.getTargetPath()));
      }
      bind(settings.stages() ? request.getStagingTargetPath() : content.toString(), request.getTargetPath(),
          request.getReadonly());
      return NodePublishVolumeResponse.getDefaultInstance();
    });
  }

  private static void bind(String from, String to, boolean readOnly) throws IOException, InterruptedException {
    if (!FolderStore.isMounted(to)) {
      FolderStore.run("mount", "--bind", from, to);
      if (readOnly) {
        FolderStore.run("mount", "-o", "remount,bind,ro", to);
      }
    }
  }

  private static void publishDisk(Path disk, Path target) throws IOException, InterruptedException {
    if (FolderStore.isMounted(target.toString())) {
      return;
    }
    FolderStore.run("truncate", "--size", DISK_BYTES, disk.toString());
    String device = FolderStore.run("losetup", "--find", "--show", disk.toString());
    if (!Files.exists(target)) {
      Files.createFile(target);
    }
    FolderStore.run("mount", "--bind", device, target.toString());
  }

  @Override
  public void nodeUnpublishVolume(NodeUnpublishVolumeRequest request, StreamObserver<NodeUnpublishVolumeResponse> caller) {
    store.respond(settings.node(), "NodeUnpublishVolume", request, caller, () -> {
      Path target = Path.of(request.getTargetPath());
      boolean isDisk = Files.exists(target) && !Files.isDirectory(target);
      if (isDisk && FolderStore.isMounted(target.toString())) {
        FolderStore.run("losetup", "--detach", target.toString());
      }
      free(target.toString());
      Files.deleteIfExists(target);
      return NodeUnpublishVolumeResponse.getDefaultInstance();
    });
  }

  @Override
  public void nodeUnstageVolume(NodeUnstageVolumeRequest request, StreamObserver<NodeUnstageVolumeResponse> caller) {
    store.respond(settings.node(), "NodeUnstageVolume", request, caller, () -> {
      free(request.getStagingTargetPath());
      return NodeUnstageVolumeResponse.getDefaultInstance();
    });
  }

  private static void free(String path) throws IOException, InterruptedException {
    if (FolderStore.isMounted(path)) {
      FolderStore.run("umount", path);
    }
  }
}
