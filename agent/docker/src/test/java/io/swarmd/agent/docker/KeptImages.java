package io.swarmd.agent.docker;

import io.swarmd.agent.docker.image.ImageExchange;
import io.swarmd.agent.docker.image.ImageSnapshots;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.images.SavedImages;
import io.swarmd.restic.Restic;
import io.swarmd.testtools.engine.Engine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;

/** Creates saved copies and backups of an Engine's images, in the files of a node. */
final class KeptImages {

  private KeptImages() {}

  /** Saves a copy, as a node does ten seconds after the start of a task. */
  static Path retain(Engine engine, String id, Path files) throws IOException {
    try (var client = new io.swarmd.agent.docker.engine.Engine(engine.address())) {
      SavedImages saved = new SavedImages(
          files.resolve("saved"), any -> client.open("/images/" + id + "/get").getBody(), InstantSource.system());
      saved.retain(id);
      return saved.retained().archive(id).orElseThrow();
    }
  }

  static Restic newRepository(Path directory) throws IOException {
    Restic restic = new Restic(BackupTarget.newBuilder().setName("offsite").setPassword("hush")
        .setRepository(directory.toString()).build(), Restic.Directories.NONE);
    restic.run("init");
    return restic;
  }

  /** A running node sees the result after its restart. */
  static void runBackupStep(Engine engine, Path files, VolumeStepCall call, Restic restic) throws IOException {
    try (var client = new io.swarmd.agent.docker.engine.Engine(engine.address());
        ImageExchange exchange = new ImageExchange(client, files)) {
      new ImageSnapshots(exchange).run(call, restic);
    }
  }

  /** How many archives the Engine has been sent. */
  static long loads(Engine engine) throws IOException {
    return Files.readAllLines(engine.log(), StandardCharsets.ISO_8859_1).stream()
        .filter(line -> line.contains("level=debug") && line.contains("/images/load")).count();
  }
}
