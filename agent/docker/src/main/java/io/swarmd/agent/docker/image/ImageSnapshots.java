package io.swarmd.agent.docker.image;

import com.github.dockerjava.transport.DockerHttpClient;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImageStep;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.images.Blob;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Uploads an image to a backup target, loads it from there, or forgets it. Calls block, and are safe to repeat. */
public record ImageSnapshots(ImageExchange exchange) {

  private static final String FILE = "image.tar";
  private static final String TAG = "--tag=swarmd-image";
  private static final String ID = "id=";
  private static final String NAME = "name=";

  public VolumeStepAnswer run(VolumeStepCall call, Restic restic) throws IOException {
    String host = "--host=" + call.getVolume();
    List<BackupSnapshot> saved = restic.snapshots(host, TAG);
    switch (call.getRun().getStep()) {
      case SAVE -> save(call.getImage(), saved, restic, host);
      case FETCH -> {
        if (saved.isEmpty()) {
          return VolumeStepAnswer.newBuilder().setNotFound(true).build();
        }
        load(call.getImage(), saved.getLast(), restic);
      }
      default -> {
        if (!restic.snapshots("--tag=" + DataSnapshots.imageTag(call.getVolume())).isEmpty()) {
          return VolumeStepAnswer.newBuilder().setStillNeeded(true).build();
        }
        // The next backup of the swarm prunes its data.
        for (BackupSnapshot snapshot : saved) {
          restic.run("forget", snapshot.getId());
        }
      }
    }
    return VolumeStepAnswer.getDefaultInstance();
  }

  private void save(ImageStep image, List<BackupSnapshot> saved, Restic restic, String host) throws IOException {
    String id = exchange.localId(image.getReference()).orElseThrow(() -> new IOException("its node no longer has the image"));
    if (saved.stream().anyMatch(snapshot -> snapshot.getTagsList().contains(ID + id))) {
      return;
    }
    List<String> names = exchange.images().inspect(id).map(EngineImages::names).orElse(List.of());
    String tags = Stream.concat(Stream.of(TAG, ID + id), names.stream().map(name -> NAME + name))
        .collect(Collectors.joining(","));
    restic.whenUnlocked(() -> {
      // Saved by its id, the archive has no names, so loading it moves no tag.
      try (DockerHttpClient.Response archive = exchange.engine().open("/images/" + id + "/get")) {
        return restic.save(FILE, output -> archive.getBody().transferTo(output), host, tags);
      }
    });
  }

  private void load(ImageStep image, BackupSnapshot snapshot, Restic restic) throws IOException {
    String savedId = values(snapshot, ID).stream().filter(Blob::isDigest).findFirst()
        .orElseThrow(() -> new IOException("the backup does not name its image"));
    Optional<String> local = exchange.localId(savedId);
    String id = local.isPresent() ? local.get() : loadIntoEngine(snapshot, restic);
    // The lost node may have had the other image store, with other ids and manifests.
    exchange.images().saved().addAliases(id, List.of(savedId, image.getReference()));
    // A spec may name the image by the digest of this manifest.
    exchange.images().saved().manifest(id);
    // The next deploy finds it by the names that it had, unless other images have them now.
    ImageDescription named = ImageDescription.newBuilder().addAllNames(values(snapshot, NAME)).build();
    Stream.concat(named.getNamesList().stream(), Stream.of(image.getName()))
        .forEach(name -> exchange.name(id, ImageReference.parse(name), Optional.of(named)));
    exchange.markUsed(id);
  }

  private static List<String> values(BackupSnapshot snapshot, String prefix) {
    return snapshot.getTagsList().stream().filter(tag -> tag.startsWith(prefix)).map(tag -> tag.substring(prefix.length()))
        .toList();
  }

  private String loadIntoEngine(BackupSnapshot snapshot, Restic restic) throws IOException {
    try {
      return EngineImages.id(
          exchange.images().load(archive -> restic.read(archive, List.of("dump", "--quiet", snapshot.getId(), FILE))));
    } catch (IllegalStateException | TemporaryFailure failure) {
      throw new IOException("the Engine cannot load the image: " + failure.getMessage(), failure);
    }
  }
}
