package io.swarmd.agent.data;

import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.SlotVolume;
import java.io.IOException;
import java.io.InputStream;

/** Reads the volumes of other nodes through the managers. Calls block and are thread-safe. */
public interface RemoteVolumes {

  /** Reads the parts of data that moves to this node. Closing the stream, from any thread, ends the call. */
  InputStream read(ReadVolumeRequest request) throws IOException;

  /** Whether the managers confirm that another node has the data. False if they do not respond. */
  boolean isStoredElsewhere(SlotVolume volume);
}
