package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupSummary;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.data.LocalVolumeRow;
import io.swarmd.model.text.VisibleText;
import io.swarmd.web.entry.Entry;

/** Serves the local volumes that the user may see. Nodes take seconds to measure them, so the page first gets the stored ones. */
public record VolumeRoute(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/volumes/stored",
        new ManagerCallHandler(_ -> list(ListLocalVolumesRequest.newBuilder().setStoredOnly(true))));
    routes.get("/api/volumes/measured", new ManagerCallHandler(_ -> list(ListLocalVolumesRequest.newBuilder().setMeasure(true))));
    routes.get("/api/volumes/backups", new ManagerCallHandler(this::backups));
  }

  private ObjectNode list(ListLocalVolumesRequest.Builder request) {
    ListLocalVolumesResponse listed = managers.localVolumes().listLocalVolumes(request.build());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode volumes = answer.putArray("volumes");
    listed.getVolumesList().stream().flatMap(volume -> LocalVolumeRow.of(volume).stream())
        .forEach(row -> describe(row, volumes.addObject()));
    ArrayNode missing = answer.putArray("missing");
    listed.getUnaskedList().forEach(node -> missing.add(VisibleText.message(node.getNodeName() + ": " + node.getReason())));
    return answer;
  }

  private static void describe(LocalVolumeRow row, ObjectNode volume) {
    VolumeCopy copy = row.copy();
    volume.put("name", VisibleText.message(row.volume().getName())).put("node", copy.getNodeId())
        .put("nodeName", VisibleText.message(copy.getNodeName())).put("status", VisibleText.message(row.status()))
        .put("users", VisibleText.message(row.users()));
    row.serviceNames().forEach(volume.putArray("services")::add);
    if (row.volume().hasBackupSummary()) {
      BackupSummary backup = row.volume().getBackupSummary();
      volume.set("backup", new Entry().text("schedule", backup.getSchedule()).text("target", backup.getTarget())
          .time("last", backup.getLast()).time("next", backup.getNext()).text("running", backup.getRunning())
          .time("safe", backup.getSafe()).text("test", backup.getTest()).time("tested", backup.getTestedAt()).json());
    }
    if (copy.getMeasured()) {
      volume.put("size", copy.getSize()).put("changed", copy.getChangedSeconds());
    }
  }

  private ObjectNode backups(Call call) {
    ListVolumeBackupsResponse listed =
        managers.volumeBackups().listVolumeBackups(VolumeBackupRequest.newBuilder().setVolume(call.text("volume")).build());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode backups = answer.putArray("backups");
    for (BackupSnapshot snapshot : listed.getSnapshotsList().reversed()) {
      ObjectNode json = new Entry().text("id", snapshot.getId()).time("at", snapshot.getTime())
          .text("note", note(snapshot, listed.getSwarmId())).json();
      backups.add(snapshot.hasSize() ? json.put("size", snapshot.getSize()) : json);
    }
    return answer;
  }

  private static String note(BackupSnapshot snapshot, String swarmId) {
    if (!swarmId.isEmpty() && SnapshotTags.isForeign(snapshot, swarmId)) {
      return "from another swarm";
    }
    return SnapshotTags.isDump(snapshot) ? "dump" : "";
  }
}
