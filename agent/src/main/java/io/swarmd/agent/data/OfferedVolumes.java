package io.swarmd.agent.data;

import io.swarmd.api.v1.VolumeCall;
import java.io.IOException;
import java.io.OutputStream;

/** Serves this node's volumes to the managers. */
@FunctionalInterface
public interface OfferedVolumes {

  /** Writes a volume as parts; blocks. The message of an exception is shown in the status of the task that waits. */
  void send(VolumeCall call, OutputStream parts) throws IOException;
}
