package io.swarmd.csi;

import io.grpc.Status;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.csi.NodeGrpc;
import io.swarmd.api.csi.NodePublishVolumeRequest;
import io.swarmd.api.csi.NodeStageVolumeRequest;
import io.swarmd.api.csi.NodeUnpublishVolumeRequest;
import io.swarmd.api.csi.NodeUnstageVolumeRequest;
import io.swarmd.csi.DriverEndpoint.SharedDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * Mounts volumes on this node through one CSI plugin. A volume is first staged, if the plugin supports that, and then published
 * in a directory that all tasks of the node share.
 *
 * @param files runs work on files, which may block
 * @param confirmed the ids of the volumes that the plugin has mounted since it last started; thread-safe
 */
record VolumeMounts(DriverEndpoint endpoint, Driver driver, Executor files, Set<String> confirmed) {

  private static final Pattern SAFE_ID = Pattern.compile("\\w[\\w.-]*");

  private SharedDirectory staging(VolumeAssignment volume) {
    return endpoint.staging().resolve(safe(volume.getId()));
  }

  private SharedDirectory target(VolumeAssignment volume) {
    return endpoint.published().resolve(safe(volume.getId()));
  }

  private static String safe(String id) {
    if (!SAFE_ID.matcher(id).matches()) {
      throw Status.INVALID_ARGUMENT.withDescription("volume id \"" + id + "\" is not a valid directory name")
          .asRuntimeException();
    }
    return id;
  }

  private CompletableFuture<DriverCapabilities.OnNode> onNode() {
    return driver.capabilities().thenApply(capabilities -> capabilities.node().orElseThrow(() -> Status.UNIMPLEMENTED
        .withDescription("CSI plugin " + endpoint.name() + " mounts no volumes on this node").asRuntimeException()));
  }

  CompletableFuture<Path> mount(VolumeAssignment volume, Map<String, String> secrets) {
    return CompletableFuture.supplyAsync(() -> MountTable.isMounted(target(volume).node()), files).thenCompose(mounted ->
        mounted ? confirm(volume, secrets) : stageAndPublish(volume, secrets));
  }

  /**
   * A FUSE mount dies with its plugin but stays listed. Plugins repair it when called again. If that fails, the mount may still
   * work.
   */
  private CompletableFuture<Path> confirm(VolumeAssignment volume, Map<String, String> secrets) {
    Path target = target(volume).node();
    return confirmed.contains(volume.getId()) ? CompletableFuture.completedFuture(target)
        : stageAndPublish(volume, secrets).exceptionallyAsync(_ -> usable(volume), files);
  }

  private CompletableFuture<Path> stageAndPublish(VolumeAssignment volume, Map<String, String> secrets) {
    return onNode().thenComposeAsync(node -> {
      ensureDirectory(endpoint.published().node());
      return node.stages() ? stage(volume, secrets).thenApply(staged -> staging(volume).driver().toString())
          : CompletableFuture.completedFuture("");
    }, files).thenCompose(staged -> publish(volume, staged, secrets)).thenApplyAsync(published -> {
      confirmed.add(volume.getId());
      return usable(volume);
    }, files);
  }

  private static void ensureDirectory(Path directory) {
    try {
      Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (IOException failure) {
      throw new UncheckedIOException("directory " + directory + " cannot be created: " + failure.getMessage(), failure);
    }
  }

  private CompletableFuture<?> stage(VolumeAssignment volume, Map<String, String> secrets) {
    // Even stat fails on a dead mount.
    if (!MountTable.isMounted(staging(volume).node())) {
      ensureDirectory(staging(volume).node());
    }
    return driver.call(NodeGrpc.getNodeStageVolumeMethod(), NodeStageVolumeRequest.newBuilder()
        .setVolumeId(volume.getVolumeId()).putAllPublishContext(volume.getPublishContextMap())
        .setStagingTargetPath(staging(volume).driver().toString())
        .setVolumeCapability(CsiConversions.capability(volume.getAccessMode()))
        .putAllSecrets(secrets).putAllVolumeContext(volume.getVolumeContextMap()).build());
  }

  private CompletableFuture<?> publish(VolumeAssignment volume, String staged, Map<String, String> secrets) {
    return driver.call(NodeGrpc.getNodePublishVolumeMethod(), NodePublishVolumeRequest.newBuilder()
        .setVolumeId(volume.getVolumeId()).putAllPublishContext(volume.getPublishContextMap())
        .setStagingTargetPath(staged).setTargetPath(target(volume).driver().toString())
        .setVolumeCapability(CsiConversions.capability(volume.getAccessMode()))
        .setReadonly(volume.getAccessMode().getSharing() == Sharing.READ_ONLY)
        .putAllSecrets(secrets).putAllVolumeContext(volume.getVolumeContextMap()).build());
  }

  /** A plugin in a container may have mounted the volume where only the plugin sees it. */
  private Path usable(VolumeAssignment volume) {
    Path target = target(volume).node();
    if (!MountTable.isMounted(target)) {
      throw Status.FAILED_PRECONDITION.withDescription("CSI plugin " + endpoint.name() + " mounted nothing at " + target
          + ": if it runs in a container, mount " + endpoint.published().node().getParent()
          + " into it at the same path, with bind-propagation=rshared").asRuntimeException();
    }
    return target;
  }

  CompletableFuture<Void> unmount(VolumeAssignment volume) {
    confirmed.remove(volume.getId());
    return onNode().thenCompose(node -> driver.call(NodeGrpc.getNodeUnpublishVolumeMethod(),
        NodeUnpublishVolumeRequest.newBuilder().setVolumeId(volume.getVolumeId())
            .setTargetPath(target(volume).driver().toString()).build())
        .thenCompose(unpublished -> node.stages() ? unstage(volume) : CompletableFuture.completedFuture(null)));
  }

  private CompletableFuture<Void> unstage(VolumeAssignment volume) {
    return driver.call(NodeGrpc.getNodeUnstageVolumeMethod(), NodeUnstageVolumeRequest.newBuilder()
        .setVolumeId(volume.getVolumeId()).setStagingTargetPath(staging(volume).driver().toString()).build())
        .thenAcceptAsync(unstaged -> deleteEmpty(staging(volume).node()), files);
  }

  /** Never deletes what is in the directory: that would be the volume's content. */
  private static void deleteEmpty(Path directory) {
    try {
      Files.deleteIfExists(directory);
    } catch (IOException failure) {
      throw new UncheckedIOException("staging directory " + directory + " cannot be deleted: " + failure.getMessage(), failure);
    }
  }
}
