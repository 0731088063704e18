package io.swarmd.network.names.outside;

import io.swarmd.network.names.wire.Received.Question;
import java.util.Optional;

/** Other DNS servers, for names that this node does not know. */
public interface Upstream {

  /** Returns the answer, or empty when there is none. Blocks for a few seconds at most. */
  Optional<byte[]> query(Question question);
}
