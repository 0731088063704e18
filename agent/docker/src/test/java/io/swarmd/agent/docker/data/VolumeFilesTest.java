package io.swarmd.agent.docker.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.api.v1.VolumeBegin;
import io.swarmd.api.v1.VolumeListing;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs({Tools.ROOT, "unshare", "nsenter"})
class VolumeFilesTest {

  @TempDir private Path directory;

  private Path volume(String name, int owner) throws IOException {
    return own(Files.createDirectory(directory.resolve(name)), owner);
  }

  private static Path own(Path file, int owner) throws IOException {
    return Files.setAttribute(Files.setAttribute(file, "unix:uid", owner), "unix:gid", owner);
  }

  private static VolumeFiles files(Path volume, int root) throws IOException {
    return new VolumeFiles(volume, root == 0 ? Optional.empty() : Optional.of(new VolumeFiles.Remap(root, root)));
  }

  private static void copy(VolumeFiles from, VolumeFiles to) throws IOException {
    ByteArrayOutputStream parts = new ByteArrayOutputStream();
    VolumeStream.Writer writer = new VolumeStream.Writer(parts, VolumeBegin.getDefaultInstance());
    from.read(writer);
    writer.end(Optional.empty());
    to.write(new VolumeStream.Reader(new ByteArrayInputStream(parts.toByteArray()))::next);
  }

  @Test
  void filesKeepTheOwnersThatContainersSee() throws IOException {
    assumeTrue(ProgramOutput.of(List.of("unshare", "--user", "true")).isPresent(), "this machine has no user namespaces");
    Path remapped = volume("remapped", 100_000);
    own(Files.writeString(remapped.resolve("data"), "rows"), 100_999);
    Path plain = volume("plain", 0);
    Path other = volume("other", 231_072);
    try (VolumeFiles first = files(remapped, 100_000); VolumeFiles second = files(plain, 0);
        VolumeFiles third = files(other, 231_072)) {
      copy(first, second);
      copy(second, third);

      assertThat(Files.getAttribute(plain.resolve("data"), "unix:uid")).isEqualTo(999);
      assertThat(Files.getAttribute(other.resolve("data"), "unix:gid")).isEqualTo(232_071);
      VolumeListing listing = first.list();
      assertThat(listing.getEntries()).isEqualTo(2);
      assertThat(third.list()).isEqualTo(listing);
      Files.writeString(plain.resolve("data"), "row");
      assertThat(second.list()).isNotEqualTo(listing);
    }
  }
}
