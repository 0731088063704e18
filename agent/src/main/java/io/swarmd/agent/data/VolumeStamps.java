package io.swarmd.agent.data;

import io.swarmd.api.v1.VolumeStamp;
import java.io.IOException;
import java.util.Optional;

/** The stamps of a node's local volumes. Calls block and are thread-safe. */
public interface VolumeStamps {
  /** False for an incomplete copy too. */
  boolean exists(String volume) throws IOException;

  /** Empty if the volume has no stamp or does not exist. */
  Optional<VolumeStamp> read(String volume) throws IOException;

  /** Returns when the stamp is on the disk. */
  void write(String volume, VolumeStamp stamp) throws IOException;
}
