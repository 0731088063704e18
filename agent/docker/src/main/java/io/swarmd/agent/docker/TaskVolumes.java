package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.docker.request.TaskFile;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.Database;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.files.Upload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Checks and fills the volumes and files of one task before its container starts. */
record TaskVolumes(TaskContainer wanted, PayloadTemplates payloads, DockerExecutorContext context) {

  /** Writes the secrets and configs, and the files that a deploy sends into writable directories. */
  void fill(TaskFiles files) {
    files.fill(wanted.task().getId(), wanted.mountedFiles(), PackedFiles.targets(wanted.task().getServiceAnnotations()),
        payloads);
    for (TaskFile file : wanted.files()) {
      try {
        Optional<Mount> mount = wanted.mountFilledBy(file);
        if (mount.isPresent()) {
          send(TaskFiles.unpack(file, payloads), mount.get());
        }
      } catch (IOException failure) {
        throw new UncheckedIOException("the directory at " + file.path() + " cannot be filled: " + failure, failure);
      }
    }
  }

  private void send(PackedFile packed, Mount mount) throws IOException {
    if (!packed.hasFolder() && mount.getType() == Mount.Type.VOLUME) {
      throw new IllegalArgumentException("the volume at " + mount.getTarget() + " cannot be filled with a single file");
    }
    String name = VolumeNames.mounted(mount, wanted.task().getServiceAnnotations(), wanted.task().getSlot()).orElseThrow();
    // Two services may share it, and start at once.
    synchronized (TaskVolumes.class) {
      if (mount.getType() == Mount.Type.VOLUME) {
        JsonNode volume = inspectVolume(name);
        if (!volume.path("Driver").asText().equals("local") || volume.path("Options").has("device")) {
          throw new IllegalArgumentException("volume " + name + " cannot be filled, as it is not on this node's own disk");
        }
        Unpacking.populateVolume(packed, Path.of(volume.path("Mountpoint").asText()));
      }
      if (context.moves().isOpen()) {
        context.moves().sentFiles(name).update(packed);
      }
    }
  }

  /** Keeps the anonymous volumes of a container that has run for its slot, and returns them as its status has them. */
  List<String> keepAnonymous(Container container) {
    if (container.isNew()) {
      return List.of();
    }
    return context.moves().anonymous().stream()
        .flatMap(kept -> kept.keep(wanted.task(), container.anonymousVolumes()).stream()).map(AnonymousVolume::toString).toList();
  }

  /** Managers see no mount to refuse when an update starts a second server on the anonymous volume of the first. */
  void requireOnlyServer(Container container) {
    if (container.anonymousVolumes().isEmpty()) {
      return;
    }
    Database server = new Database(
        ServiceSpec.newBuilder().setAnnotations(wanted.task().getServiceAnnotations()).setTask(wanted.task().getSpec()).build());
    container.anonymousVolumes().stream().filter(volume -> server.keepsDataAt(volume.target()))
        .forEach(volume -> context.moves().anonymous().ifPresent(kept -> kept.requireUnused(volume)));
  }

  /** The Engine would create a missing volume, and the task would start without its data. */
  void requireAll() {
    for (var mount : wanted.task().getSpec().getContainer().getMountsList()) {
      String name = mount.getSource();
      if (mount.getType() == Mount.Type.VOLUME && !name.isEmpty() && Upload.of(mount).isEmpty()
          && EngineRefusal.ifFound(() -> inspectVolume(name)).isEmpty()) {
        throw new IllegalStateException("volume " + name + " no longer exists on this node");
      }
    }
  }

  private JsonNode inspectVolume(String name) {
    return context.engine().json("/volumes/" + URLEncoder.encode(name, StandardCharsets.UTF_8));
  }
}
