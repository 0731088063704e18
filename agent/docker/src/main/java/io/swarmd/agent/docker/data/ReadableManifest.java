package io.swarmd.agent.docker.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.SnapshotTags;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Says in JSON what a snapshot has and lacks, for somebody who has only restic. Pure. */
final class ReadableManifest {

  private ReadableManifest() {}

  static byte[] of(BackupSnapshot snapshot, VolumeStepCall call) {
    ObjectNode manifest = JsonNodeFactory.instance.objectNode().put("stack", call.getStack())
        .put("time", SnapshotTags.time(snapshot).toString()).put("revision", SnapshotTags.revision(snapshot));
    ArrayNode data = manifest.putArray("data");
    DataSnapshots.expand(List.of(snapshot)).forEach(part ->
        data.addObject().put("name", part.getHost()).put("path", "/" + part.getPath()).put("size", part.getSize()));
    ArrayNode elsewhere = manifest.putArray("inOtherSnapshots");
    Stream.concat(DataSnapshots.with(snapshot).stream(), DataSnapshots.others(snapshot).stream())
        .filter(name -> !call.containsLeftOut(name)).forEach(elsewhere::add);
    ObjectNode leftOut = manifest.putObject("leftOut");
    new TreeMap<>(call.getLeftOutMap()).forEach(leftOut::put);
    return (manifest.toPrettyString() + "\n").getBytes(UTF_8);
  }
}
