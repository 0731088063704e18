package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.api.v1.PackedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnpackingTest {

  @TempDir private Path volume;
  private Path data;
  private PackedFile directory;

  @BeforeEach
  void pack() throws IOException {
    data = Files.createDirectory(volume.resolve("_data"));
    PackedFile own = PackedFile.newBuilder().setUid((Integer) Files.getAttribute(volume, "unix:uid"))
        .setGid((Integer) Files.getAttribute(volume, "unix:gid")).build();
    directory = own.toBuilder().setMode(0750).setFolder(PackedFolder.newBuilder()
        .addFiles(own.toBuilder().setName("run").setMode(04755).setContent(ByteString.copyFromUtf8("first")))
        .addFiles(own.toBuilder().setName("up").setLink(".."))).build();
  }

  private static int mode(Path path) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:mode") & 07777;
  }

  @Test
  void modesAreKeptWithoutSetuidAndLinksAreNotFollowed() throws IOException {
    Path mounted = Files.createFile(volume.resolve("0"));
    Unpacking.write(directory, mounted);
    Unpacking.write(directory, mounted);

    assertThat(mode(mounted)).isEqualTo(0750);
    assertThat(mode(mounted.resolve("run"))).isEqualTo(0755);
    assertThat(Files.readSymbolicLink(mounted.resolve("up"))).hasToString("..");
    assertThat(data).exists();
  }

  @Test
  void aVolumeIsFilledOnlyOnce() throws IOException {
    Unpacking.populateVolume(directory, data);
    assertThat(data.resolve("run")).hasContent("first");
    assertThat(mode(data)).isEqualTo(0750);

    Files.delete(data.resolve("run"));
    Files.delete(data.resolve("up"));
    Unpacking.populateVolume(directory, data);
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void nonEmptyVolumeIsUnchanged() throws IOException {
    Files.writeString(data.resolve("rows"), "kept");
    Unpacking.populateVolume(directory, data);

    assertThat(data.toFile().list()).containsExactly("rows");
  }

  @Test
  void resumesAfterCrash() throws IOException {
    Unpacking.populateVolume(directory, data);
    Files.move(data.resolve("run"), volume.resolve("swarmd-first-content/run"));
    Unpacking.populateVolume(directory, data);

    assertThat(data.resolve("run")).hasContent("first");
  }
}
