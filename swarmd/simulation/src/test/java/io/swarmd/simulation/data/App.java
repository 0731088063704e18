package io.swarmd.simulation.data;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.service.Stack;
import java.util.Map;
import java.util.stream.Stream;

/** The stateful services, one for each way to pin data. Each has its data at a path of its own. */
enum App {
  /** Has a named volume with backups. */
  DATABASE("shop_db", "postgres:17", "/var/lib/postgresql/data"),
  /** Has an anonymous volume. */
  SEARCH("shop_search", "search:1", "/index"),
  /** Is sticky, and belongs to no stack. */
  QUEUE("queue", "queue:1", "/spool");

  private final String service;
  private final String image;
  private final String path;

  App(String service, String image, String path) {
    this.service = service;
    this.image = image;
    this.path = path;
  }

  static App of(TaskSpec task) {
    return Stream.of(values()).filter(app -> task.getContainer().getImage().contains("/" + app.image)).findFirst().orElseThrow();
  }

  String service() {
    return service;
  }

  String volume() {
    return this == SEARCH ? SlotVolumes.template(service, path).replace(VolumeNames.SLOT_TEMPLATE, "1") : service;
  }

  /** @param bySwarmctl which names anonymous volumes, unlike the docker CLI */
  ServiceSpec.Builder spec(boolean bySwarmctl) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(service)
        .putAllLabels(this == QUEUE ? Map.of(Sticky.LABEL, "move") : Map.of(Stack.LABEL, "shop"));
    spec.getReplicatedBuilder().setReplicas(1);
    Mount.Builder mount = spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/" + image).addMountsBuilder()
        .setType(Mount.Type.VOLUME).setTarget(path);
    switch (this) {
      case DATABASE -> mount.setSource(service).getVolumeOptionsBuilder().putLabels(BackupLabels.SCHEDULE, "@every 3m")
          .putLabels(BackupLabels.KEEP, "1");
      case SEARCH -> mount.setSource(bySwarmctl ? SlotVolumes.template(service, path) : "");
      case QUEUE -> mount.setSource(service);
    }
    return spec;
  }
}
