package io.swarmd.stacks.deploy;

import com.google.protobuf.ByteString;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.stack.DeployRequests;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** Holds the data of secrets and configs in memory until their deploy is stored. The oldest is dropped first. Thread-safe. */
public final class UploadedData {

  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  private record Key(String stack, String digest) {}

  private record Upload(ByteString data, long expiresNanos) {}

  private final Environment environment;
  private final EventLoop loop;
  private final SequencedMap<Key, Upload> uploads = new LinkedHashMap<>();
  private long bytes;

  public UploadedData(Environment environment, EventLoop loop) {
    this.environment = environment;
    this.loop = loop;
  }

  public void add(String stack, List<ByteString> data) {
    long expires = environment.monotonicNanos() + MAX_AGE.toNanos();
    data.forEach(each -> put(new Key(stack, DeployRequests.digest(each)), new Upload(each, expires)));
    loop.schedule(MAX_AGE, this::evict);
  }

  private synchronized void put(Key key, Upload upload) {
    remove(key);
    uploads.put(key, upload);
    bytes += cost(upload);
    evict();
  }

  /** At least 1 KiB, for the entry in the map. */
  private static long cost(Upload upload) {
    return Math.max(upload.data().size(), 1024);
  }

  private synchronized void evict() {
    long now = environment.monotonicNanos();
    while (!uploads.isEmpty()
        && (bytes > DeployRequests.MAX_UPLOAD_BYTES || uploads.firstEntry().getValue().expiresNanos() - now <= 0)) {
      remove(uploads.firstEntry().getKey());
    }
  }

  synchronized Optional<ByteString> find(String stack, String digest) {
    return Optional.ofNullable(uploads.get(new Key(stack, digest))).map(Upload::data);
  }

  synchronized void remove(String stack, Collection<String> digests) {
    digests.forEach(digest -> remove(new Key(stack, digest)));
  }

  private void remove(Key key) {
    Upload removed = uploads.remove(key);
    if (removed != null) {
      bytes -= cost(removed);
    }
  }
}
