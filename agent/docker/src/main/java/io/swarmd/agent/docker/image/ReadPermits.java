package io.swarmd.agent.docker.image;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.ImagePermit;
import io.swarmd.api.v1.ReadImageRequest;
import java.util.LinkedHashMap;
import java.util.Map;

/** Stores the leader's permits to read this node's images. The oldest are evicted first. Thread-safe. */
final class ReadPermits {

  private static final int MAX_PERMITS = 10_000;

  private final Map<ByteString, ImagePermit> permits = new LinkedHashMap<>() {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<ByteString, ImagePermit> eldest) {
      return size() > MAX_PERMITS;
    }
  };

  synchronized void add(ImagePermit permit) {
    permits.put(permit.getPermit(), permit);
  }

  /** @throws IllegalStateException if the reader has none for the image, such as after a restart of this node */
  synchronized ImagePermit require(ReadImageRequest wanted) {
    ImagePermit permit = permits.get(wanted.getPermit());
    if (permit == null || !permit.getImageDigest().equals(wanted.getImageDigest())) {
      throw new IllegalStateException("the leader has issued no permit to read image " + wanted.getImageDigest() + " here");
    }
    return permit;
  }
}
