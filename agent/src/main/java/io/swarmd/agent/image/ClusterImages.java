package io.swarmd.agent.image;

import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.ReadImageRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Finds images on other nodes through the managers. Calls block and are thread-safe. */
public interface ClusterImages {

  /** For clusters whose managers do not support image transfers. */
  ClusterImages NONE = new ClusterImages() {
    @Override
    public Optional<FindImageResponse> find(FindImageRequest request) {
      return Optional.empty();
    }

    @Override
    public InputStream read(ReadImageRequest request) throws IOException {
      throw new IOException("the managers do not relay images");
    }
  };

  /**
   * Locates a task's image. Empty if the managers do not support this, like Docker Engines.
   *
   * @throws TemporaryFailure if no manager responds
   * @throws IllegalStateException if the image is not found
   */
  Optional<FindImageResponse> find(FindImageRequest request);

  /** Announces reads from a source that did not come from {@link #find}. */
  default void addSource(ImageSource source) {}

  /** Reads a part of an image from another node. The stream ends early when that node fails. The caller closes it. */
  InputStream read(ReadImageRequest request) throws IOException;

  /** Those of the images that a service needs, now or after a rollback. Empty if no manager says. */
  default Optional<NodeImages> selectNeeded(NodeImages images) {
    return Optional.empty();
  }
}
