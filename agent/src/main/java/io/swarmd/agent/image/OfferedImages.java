package io.swarmd.agent.image;

import io.swarmd.api.v1.ImageCall;
import java.io.IOException;
import java.io.OutputStream;

/** Serves this node's images to the managers. */
@FunctionalInterface
public interface OfferedImages {

  /**
   * Handles one call; blocks. An exception before the first byte is reported to the manager; a later one truncates the response.
   */
  void handle(ImageCall call, OutputStream answer) throws IOException;
}
