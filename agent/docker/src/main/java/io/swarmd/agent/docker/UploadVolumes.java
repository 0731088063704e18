package io.swarmd.agent.docker;

import com.github.dockerjava.transport.DockerHttpClient;
import com.google.common.util.concurrent.Striped;
import com.google.protobuf.ByteString;
import io.swarmd.api.Task;
import io.swarmd.api.v1.FileBlob;
import io.swarmd.model.files.Upload;
import io.swarmd.model.files.UploadListing;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Fills the volumes of one task's uploaded directories from their images (docs/reference/compose-files/uploads.md). A volume is
 * either empty or complete. Blocks; only {@link #cancel} may be called from another thread.
 */
final class UploadVolumes {

  /** By the name of a volume, which the tasks of a node share. */
  private static final Striped<Lock> LOCKS = Striped.lock(16);

  private final DockerExecutorContext context;
  private final Map<Upload, ImagePull> pulls = new LinkedHashMap<>();

  UploadVolumes(Task task, DockerExecutorContext context) {
    this.context = context;
    Upload.in(task.getSpec().getContainer()).forEach(upload -> pulls.put(upload, new ImagePull(task.getId(), upload, context)));
  }

  void onProgress(Consumer<String> listener) {
    pulls.values().forEach(pull -> pull.onProgress(listener));
  }

  void cancel() {
    pulls.values().forEach(ImagePull::cancel);
  }

  /** Call this once the task's container exists, as that creates the volumes and protects them from pruning. */
  void fill() {
    pulls.forEach((upload, pull) -> {
      try {
        Path data = Path.of(context.engine().json("/volumes/" + upload.volume()).path("Mountpoint").asText());
        if (Unpacking.isEmpty(data)) {
          fill(upload, pull.await().name(), data);
        }
      } catch (IOException failure) {
        throw new UncheckedIOException("the uploaded directory " + upload.volume() + " cannot be unpacked: " + failure, failure);
      }
    });
  }

  private void fill(Upload upload, String image, Path data) throws IOException {
    Lock lock = LOCKS.get(upload.volume());
    lock.lock();
    Path blobs = data.resolveSibling("swarmd-upload.blobs");
    try {
      if (Unpacking.isEmpty(data)) {
        UploadListing listing = extract(upload, image, blobs);
        // An empty directory looks unfilled for ever, and may be in use already.
        if (listing.root().getFolder().getFilesCount() > 0) {
          Unpacking.fillVolume(listing, blobs, data);
        }
      }
    } finally {
      try {
        Unpacking.deleteTree(blobs);
      } finally {
        lock.unlock();
      }
    }
  }

  /** Copies the blobs out of a container that is never started. Any client may have written the image. */
  private UploadListing extract(Upload upload, String image, Path blobs) throws IOException {
    String container = context.engine().ask(client -> client.createContainerCmd(image).withCmd("/none").withNetworkDisabled(true)
        .withLabels(Map.of(Upload.LABEL, "true")).exec()).getId();
    try {
      UploadListing listing;
      try (DockerHttpClient.Response response = open(container, UploadListing.FILE)) {
        TarArchiveInputStream archive = new TarArchiveInputStream(response.getBody());
        archive.getNextEntry();
        listing = UploadListing.parse(ByteString.copyFrom(archive.readNBytes(UploadListing.MAX_PACKED_BYTES)), upload.image());
      }
      Unpacking.deleteTree(blobs);
      Files.createDirectory(blobs, TaskFiles.OURS_ALONE);
      try (DockerHttpClient.Response response = open(container, UploadListing.BLOBS)) {
        copyBlobs(listing, new TarArchiveInputStream(new BufferedInputStream(response.getBody())), blobs);
      }
      return listing;
    } finally {
      context.remove(container);
    }
  }

  private DockerHttpClient.Response open(String container, String path) {
    return context.engine().open("/containers/" + container + "/archive?path=/" + path);
  }

  private static void copyBlobs(UploadListing listing, TarArchiveInputStream archive, Path blobs) throws IOException {
    Map<String, FileBlob> left = new HashMap<>();
    for (FileBlob blob : listing.blobs()) {
      if (left.put(UploadListing.BLOBS + "/" + UploadListing.name(blob), blob) != null) {
        throw new IOException("its listing has two sizes for one content");
      }
    }
    for (TarArchiveEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
      FileBlob blob = left.remove(entry.getName());
      if (blob != null) {
        try (OutputStream file = Files.newOutputStream(blobs.resolve(UploadListing.name(blob)))) {
          UploadListing.copyVerified(blob, archive, file);
        }
      }
    }
    if (!left.isEmpty()) {
      throw new IOException("its image lacks a file that its listing names");
    }
  }
}
