package io.swarmd.agent.data;

import io.grpc.StatusRuntimeException;
import io.swarmd.agent.dispatch.ManagerRpc;
import io.swarmd.api.v1.CheckOldCopyRequest;
import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.api.v1.VolumeMovesGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;

/** Reads the volumes of other nodes through the managers. */
public record ManagersVolumes(ManagerRpc managers) implements RemoteVolumes {

  private static final int TIMEOUT_SECONDS = 60;

  @Override
  public InputStream read(ReadVolumeRequest request) throws IOException {
    return managers.stream(channel -> VolumeMovesGrpc.newBlockingV2Stub(channel).read(request));
  }

  @Override
  public boolean isStoredElsewhere(SlotVolume volume) {
    try {
      return managers.call(channel -> VolumeMovesGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS,
          TimeUnit.SECONDS)
          .checkOldCopy(CheckOldCopyRequest.newBuilder().setVolume(volume).build())).getStoredElsewhere();
    } catch (StatusRuntimeException unanswered) {
      return false;
    }
  }
}
