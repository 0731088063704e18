package io.swarmd.restic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.FolderCall;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveBackupTest {

  private static final String RETRY = "Save(<data/6c9710b28d>) returned error, retrying after 552ms: <html>\n<h1>502</h1>\n";
  private static final String VANISHED = "error: lstat _data/tmp: no such file or directory\n";

  private final Map<String, ByteString> stored = new TreeMap<>();
  @TempDir private Path volume;

  @Test
  void anUnreadableFileCountsAmongRetriesAndVanishedFiles() {
    ReadErrors errors = new ReadErrors();
    (VANISHED + RETRY + "Save(<data/6c9710b28d>) operation successful after 1 retries").lines().forEach(errors::add);
    assertThat(errors.first()).isEmpty();

    (RETRY + "error: read _data/db: input/output error\n" + VANISHED.repeat(2000)).lines().forEach(errors::add);
    assertThat(errors.first()).contains("error: read _data/db: input/output error");
  }

  @Test
  @Needs("restic")
  void aRetriedUploadDoesNotSpoilABackupWithAVanishedFile() throws IOException {
    // restic cannot read all of these before its first upload has ended.
    Random random = new Random(1);
    byte[] noise = new byte[1 << 20];
    for (int file = 0; file < 40; file++) {
      random.nextBytes(noise);
      Files.write(volume.resolve("file" + file), noise);
    }
    Files.createFile(volume.resolve("temporary"));
    Restic restic = new Restic(BackupTarget.newBuilder().setNodeId("n1").setPassword("hush").build(), (_, call) -> serve(call));
    restic.run("init");

    BackupOutput output = new BackupOutput(_ -> { });
    try {
      restic.run(volume.getParent(), output,
          List.of("backup", volume.getFileName().toString(), "--pack-size=4", "--option=rest.connections=1"));
      assertThat(restic.run("version")).as("only later versions ignore the file").doesNotContainPattern("restic 0\\.1[4-7]");
    } catch (Restic.Failure failure) {
      assertThat(failure.onlyFilesVanished()).as(failure.getMessage()).isTrue();
    }
    assertThat(restic.measure(output.snapshot().orElseThrow())).isEqualTo(40L * noise.length);
  }

  /** A repository that rejects its first upload of data, and deletes the temporary file at that moment. */
  private synchronized FolderAnswer serve(FolderCall call) throws IOException {
    String path = call.getPath();
    FolderAnswer.Builder answer = FolderAnswer.newBuilder();
    if (path.startsWith("data/") && Files.deleteIfExists(volume.resolve("temporary"))) {
      return answer.setError("try again").build();
    }
    ByteString file = stored.getOrDefault(path, ByteString.EMPTY);
    switch (call.getAction()) {
      case WRITE -> stored.put(path, file.concat(call.getData()));
      case READ -> answer.setAbsent(file.isEmpty()).setSize(file.size())
          .setData(file.substring((int) call.getOffset(), (int) Math.min(file.size(), call.getOffset() + call.getLength())));
      case DELETE -> stored.remove(path);
      case LIST -> stored.keySet().stream().filter(name -> name.startsWith(path) && call.getAfter().isEmpty())
          .forEach(name -> answer.addFilesBuilder().setName(name.substring(path.length() + 1)).setSize(stored.get(name).size()));
      default -> { }
    }
    return answer.build();
  }
}
