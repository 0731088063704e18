package io.swarmd.dockerapi.local;

import io.swarmd.api.v1.EngineCall;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A connection to an Engine for one request. One thread may write while another reads; closing it unblocks both. */
interface EngineConnection extends AutoCloseable {

  /** Sends the request without its body. */
  void begin(EngineCall call) throws IOException;

  /** Sends all remaining bytes of the buffer. */
  void write(ByteBuffer bytes) throws IOException;

  /** Ends the request body; the response may continue. */
  void endOutput();

  /** Reads some bytes of the response, blocking until there are any; -1 at its end. */
  int read(ByteBuffer into) throws IOException;

  @Override
  void close();
}
