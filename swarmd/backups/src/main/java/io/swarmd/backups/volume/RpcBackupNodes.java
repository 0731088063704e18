package io.swarmd.backups.volume;

import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.dispatcher.data.NodeVolumeCalls;
import io.swarmd.model.data.VolumeNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs backup steps on nodes, over this manager's connections. Thread-safe. */
public record RpcBackupNodes(NodeRpc rpc) implements BackupNodes {

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

  @Override
  public CompletableFuture<VolumeStepAnswer> step(VolumeStepCall call) {
    return rpc.call(OpenConnection.newBuilder().setNodeId(call.getRun().getNodeId()).setVolumeStep(call).build(),
        RESPONSE_TIMEOUT)
        .thenApply(answer -> NodeRpc.parse(VolumeStepAnswer.parser(), answer));
  }

  @Override
  public CompletableFuture<Optional<VolumeCopy>> find(String nodeId, String volume) {
    LocalVolumesCall.Builder call = LocalVolumesCall.newBuilder().addNames(volume);
    if (VolumeNames.isDirectory(volume)) {
      call.addPaths(volume);
    }
    return new NodeVolumeCalls(rpc).query(List.of(nodeId), call.build())
        .thenApply(answers -> answers.get(nodeId).getVolumesList().stream().findFirst());
  }

  @Override
  public CompletableFuture<Boolean> remove(String nodeId, String volume) {
    return new NodeVolumeCalls(rpc).query(List.of(nodeId), LocalVolumesCall.newBuilder().addNames(VolumeNames.local(volume))
            .setRemove(true).build())
        .thenApply(answers -> answers.get(nodeId).getError().isEmpty());
  }
}
