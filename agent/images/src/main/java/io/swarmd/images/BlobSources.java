package io.swarmd.images;

import java.io.IOException;
import java.io.InputStream;

/** The nodes that can serve one image, tried in order. Thread-safe. */
public interface BlobSources {

  /** A node that has the image. */
  interface Source {

    /**
     * Opens a blob at the start of a block. The stream has plain bytes or {@linkplain CompressedBlobs#marked marked} blocks, and
     * ends early when the node fails. The caller closes it.
     */
    InputStream read(String digest, long offset) throws IOException;

    /** Reports uncompressed bytes received from this node. */
    default void delivered(int bytes) {}
  }

  /**
   * The node to read from now; may block until there is one.
   *
   * @throws IOException with the reason if there is none
   */
  Source current() throws IOException;

  /** Reports that a node failed or sent corrupt data. Another one is used from then on. */
  void failed(Source source, String reason);

  /** @throws IOException if nobody needs the image any more */
  default void requireNeeded() throws IOException {}
}
