package io.swarmd.agent.image;

import io.swarmd.api.v1.ImageCall;
import java.io.IOException;
import java.io.OutputStream;

/** Serves this node's images to the managers. */
@FunctionalInterface
public interface OfferedImages {

  /**
   * Answers one call as its message says; blocks. An exception before the first byte tells the manager why there is no answer;
   * a later one ends the answer early.
   */
  void answer(ImageCall call, OutputStream answer) throws IOException;
}
