package io.swarmd.agent.docker.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.HostPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPathProbeTest {

  @TempDir
  private Path directory;

  private HostPath inspect(String path, String... mounts) {
    return new HostPathProbe(List.of(mounts), "boot", Set.of("192.0.2.1")).inspect("shop:" + directory.resolve(path));
  }

  @Test
  void onlyFilesCountAsContent() throws IOException {
    assertThat(inspect("app/db").getState()).isEqualTo(HostPath.State.MISSING);
    Files.createSymbolicLink(directory.resolve("link"), directory.resolve("app"));
    assertThat(inspect("link/db").getState()).as("its disk may not be mounted").isEqualTo(HostPath.State.UNKNOWN);
    Files.createDirectories(directory.resolve("app/db"));
    assertThat(inspect("link").getState()).isEqualTo(HostPath.State.EMPTY);
    Files.createFile(directory.resolve("app/db/rows"));
    assertThat(List.of("link", "app/db/rows")).allMatch(path -> inspect(path).getState() == HostPath.State.CONTENT);
    assertThat(inspect("link").getFileId()).isEqualTo(inspect("app").getFileId()).isNotEqualTo(inspect("app/db").getFileId());
    assertThat(inspect("/dev/null").getState()).isEqualTo(HostPath.State.SPECIAL);
  }

  @Test
  void deepestMountDecidesTheFileSystem() throws IOException {
    Files.createDirectories(directory.resolve("my nas/disk"));
    String nas = directory.toRealPath() + "/my\\040nas";
    String[] mounts = {"auto " + nas + " autofs", "nas:/ " + nas + " nfs4", "/dev/b " + nas + "/disk xfs", "/dev/a / ext4"};

    assertThat(List.of("my nas", "my nas/new", "my nas/disk/new", "other")).map(path -> inspect(path, mounts).getOnNetwork())
        .containsExactly(true, true, false, false);
  }

  /** @param mount the source, type and options of the temporary directory */
  private HostPath mounted(String path, String mount) throws IOException {
    return inspect(path, mount.replaceFirst(" ", " " + directory.toRealPath() + " "));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      nas:/export nfs4 rw,clientaddr=192.0.2.1,addr=192.0.2.9 | 192.0.2.9        | /export/db
      nas:/ nfs addr=2001:db8::9                              | 2001:db8:0::9    | /db
      //NAS/my\\040share cifs rw,addr=192.0.2.9                | 192.0.2.9        | /my share/db
      a:6789,b:6789:/apps ceph rw                             | a:6789,b:6789    | /apps/db
      admin@4f1c.cephfs=/apps ceph rw                         | 4f1c.cephfs      | /apps/db
      Store:gv0 fuse.glusterfs rw                             | store            | /gv0/db
      """)
  void sourceIsTheServerAndThePathOnIt(String mount, String server, String path) throws IOException {
    assertThat(mounted("db", mount).getSource()).isEqualTo(new MountSource(server, path).digest())
        .isNotEqualTo(mounted("other", mount).getSource());
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost:/gv0 fuse.glusterfs rw", "nas:/gv0 nfs4 addr=127.0.1.1", "nas:/gv0 nfs4 addr=::1",
      "nas:/gv0 nfs4 addr=192.0.2.1", "127.0.0.1:6789:/gv0 ceph rw"})
  void ownMachineIsNoSource(String mount) throws IOException {
    assertThat(mounted("db", mount).getSource()).isEmpty();
    assertThat(mounted("db", mount).getServedAsList()).containsExactly(new MountSource("192.0.2.1", "/gv0/db").digest());
  }

  @ParameterizedTest
  @ValueSource(strings = {"remote:/db fuse.rclone rw", "s3fs fuse.s3fs rw", "/dev/sdb gfs2 rw", "ceph-fuse fuse.ceph-fuse rw"})
  void localNamesIdentifyNoServer(String mount) throws IOException {
    assertThat(mounted("db", mount)).matches(path -> path.getSource().isEmpty() && path.getServedAsCount() == 0);
  }

  @Test
  void samplesSurviveWritesButNotCopies() throws IOException {
    Path rows = Files.createFile(Files.createDirectory(directory.resolve("db")).resolve("rows"));
    Files.copy(rows, Files.createDirectory(directory.resolve("copy")).resolve("rows"), StandardCopyOption.COPY_ATTRIBUTES);
    List<String> before = inspect("db").getContentSamplesList();
    Files.createFile(rows.resolveSibling("journal"));

    assertThat(inspect("db").getContentSamplesList()).containsAnyElementsOf(before);
    assertThat(inspect("copy").getContentSamplesList()).doesNotContainAnyElementsOf(before);
    assertThat(inspect("db").getServedAsList()).containsExactly(new MountSource("192.0.2.1", rows.getParent().toRealPath()
        .toString()).digest());
  }
}
