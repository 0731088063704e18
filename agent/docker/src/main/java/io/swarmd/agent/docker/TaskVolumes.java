package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.files.Upload;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Checks and fills the volumes and files of one task before its container starts. */
record TaskVolumes(TaskContainer wanted, PayloadTemplates payloads, DockerExecutorContext context) {

  /** Writes the secrets and configs, and copies seeds into empty volumes. */
  void fill(TaskFiles files) {
    files.fill(wanted.task().getId(), wanted.mountedFiles(), PackedFiles.targets(wanted.task().getServiceAnnotations()),
        payloads);
    wanted.files().forEach(file -> wanted.volumeFilledBy(file).ifPresent(name -> {
      JsonNode volume = inspectVolume(name);
      if (!volume.path("Driver").asText().equals("local") || volume.path("Options").has("device")) {
        throw new IllegalArgumentException("volume " + name + " cannot be filled, as it is not on this node's own disk");
      }
      files.fillVolume(Path.of(volume.path("Mountpoint").asText()), file, payloads);
    }));
  }

  /** The Engine would create a missing volume, and the task would start without its data. */
  void requireAll() {
    for (var mount : wanted.task().getSpec().getContainer().getMountsList()) {
      String name = mount.getSource();
      if (mount.getType() == io.swarmd.api.Mount.Type.VOLUME && !name.isEmpty() && Upload.of(mount).isEmpty()
          && EngineRefusal.ifFound(() -> inspectVolume(name)).isEmpty()) {
        throw new IllegalStateException("volume " + name + " no longer exists on this node");
      }
    }
  }

  private JsonNode inspectVolume(String name) {
    return context.engine().json("/volumes/" + URLEncoder.encode(name, StandardCharsets.UTF_8));
  }
}
