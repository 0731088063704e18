package io.swarmd.simulation.certificate;

import com.google.protobuf.ByteString;
import io.swarmd.api.Certificate;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A node's connection to the managers' CA. Requests and responses may be lost. */
public interface AuthorityClient {

  /** Creates connections for a node. */
  @FunctionalInterface
  interface Source {
    AuthorityClient connect(Executor callbacks);
  }

  /** Requests a new certificate. */
  void request(ByteString request);

  /** Reads the node's certificate from the managers' store. */
  void read(Consumer<Certificate> onResponse);

  /**
   * Closes the connection.
   *
   * @param succeeded whether the manager responded
   */
  void close(boolean succeeded);
}
