package io.swarmd.agent.docker.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.FileUpdate;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.api.v1.PackedFolder;
import io.swarmd.model.data.FileMerge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentFilesTest {

  @TempDir private Path root;
  private Path directory;
  private SentFiles files;

  @BeforeEach
  void firstCopy() throws IOException {
    directory = Files.createDirectories(root.resolve("data"));
    files = new SentFiles(directory, root.resolve("record"));
    Files.writeString(directory.resolve("app.conf"), "1");
    send(file("app.conf", "1"));
  }

  private PackedFile file(String name, String content) throws IOException {
    return owned(name, 0640).setContent(ByteString.copyFromUtf8(content)).build();
  }

  /** Only root can give a file away. */
  private PackedFile.Builder owned(String name, int mode) throws IOException {
    return PackedFile.newBuilder().setName(name).setMode(mode).setUid((int) Files.getAttribute(root, "unix:uid"))
        .setGid((int) Files.getAttribute(root, "unix:gid"));
  }

  private PackedFile folder(String name, PackedFile... inner) throws IOException {
    return owned(name, 0755).setFolder(PackedFolder.newBuilder().addAllFiles(List.of(inner))).build();
  }

  private void send(PackedFile... inner) throws IOException {
    files.update(folder("", inner));
  }

  private List<String> conflicts(PackedFile... inner) throws IOException {
    return files.conflicts(FileUpdate.newBuilder().putAllFiles(FileMerge.digests(folder("", inner))).build());
  }

  @Test
  void changedFileArrivesAndRollsBackButNoneIsDeleted() throws IOException {
    send(file("app.conf", "2"), folder("rules", folder("more", file("a", "new"))));
    assertThat(directory.resolve("app.conf")).hasContent("2");

    send(file("app.conf", "1"));
    assertThat(directory.resolve("app.conf")).hasContent("1");
    assertThat(directory.resolve("rules/more/a")).hasContent("new");
  }

  @Test
  void fileThatTheNodeHasChangedOrCreatedIsNeverOverwritten() throws IOException {
    Files.writeString(directory.resolve("app.conf"), "by the task");
    Files.writeString(directory.resolve("state"), "by the task");

    assertThat(conflicts(file("app.conf", "1"))).isEmpty();
    assertThat(conflicts(file("app.conf", "by the task"))).isEmpty();
    assertThat(conflicts(file("app.conf", "2"), file("state", "mine"))).containsExactly("app.conf", "state");
    send(file("app.conf", "2"), file("state", "mine"));
    assertThat(List.of("app.conf", "state")).allSatisfy(name -> assertThat(directory.resolve(name)).hasContent("by the task"));
  }

  @Test
  void nothingIsWrittenThroughALinkOrIntoADatabase() throws IOException {
    Path outside = Files.createDirectories(root.resolve("outside"));
    Files.createSymbolicLink(directory.resolve("link"), outside);
    Files.writeString(Files.createDirectories(directory.resolve("pg")).resolve("PG_VERSION"), "17");
    Files.writeString(directory.resolve("app.db"), "SQLite format 3");
    PackedFile[] sent = {folder("link", file("a", "1")), folder("pg", file("a", "1")), file("app.db-wal", "1")};

    assertThat(conflicts(sent)).containsExactly("app.db-wal", "link/a", "pg/a");
    send(sent);
    assertThat(outside).isEmptyDirectory();
    assertThat(directory.resolve("pg/a")).doesNotExist();
    assertThat(directory.resolve("app.db-wal")).doesNotExist();
  }

  @Test
  void fileIsStagedWithinTheDirectoryButNotThroughALink() throws IOException {
    Path outside = Files.writeString(root.resolve("outside"), "foreign");
    Files.createSymbolicLink(directory.resolve(".swarmd-sent"), outside);

    send(file("app.conf", "2"));

    assertThat(outside).hasContent("foreign");
    assertThat(directory.toFile().list()).containsExactly("app.conf");
    assertThat(Files.getPosixFilePermissions(directory.resolve("app.conf")))
        .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
  }

  @Test
  void fileThatIsMountedByItselfChangesForAllWhoHaveItOpen() throws IOException {
    Path mounted = Files.writeString(root.resolve("app.conf"), "first");
    Path ofReader = Files.createLink(root.resolve("reader"), mounted);
    SentFiles single = new SentFiles(mounted, root.resolve("own record"));
    FileUpdate second = FileUpdate.newBuilder().putAllFiles(FileMerge.digests(file("", "2"))).build();
    assertThat(single.conflicts(second)).as("no deploy has sent it").containsExactly(FileMerge.ITSELF);

    single.update(file("", "first"));
    assertThat(single.conflicts(second)).isEmpty();
    single.update(file("", "2"));
    assertThat(ofReader).hasContent("2");

    Files.writeString(mounted, "by the task");
    single.update(file("", "3"));
    assertThat(mounted).hasContent("by the task");
  }

  @Test
  void fileNeverReplacesADirectory() throws IOException {
    assertThat(files.conflicts(FileUpdate.newBuilder().putAllFiles(FileMerge.digests(file("", "1"))).build()))
        .containsExactly(FileMerge.ITSELF);
  }

  @ParameterizedTest
  @CsvSource({"sec, first", "repaired by hand, repaired by hand"})
  void rollbackAfterAnInterruptedWriteKeepsOnlyWhatSomebodyElseWrote(String left, String expected) throws IOException {
    Path mounted = Files.writeString(root.resolve("app.conf"), left);
    SentFiles single = new SentFiles(mounted, root.resolve("single"));
    single.update(file("", "first"));
    Files.writeString(root.resolve("single.unfinished"), "second");

    single.update(file("", "first"));

    assertThat(mounted).hasContent(expected);
  }

  @Test
  void restoredFileThatAnEarlierDeploySentIsBroughtUpToDate() throws IOException {
    PackedFile[] current = {file("app.conf", "3"), file("added", "1"), file("state", "sent")};
    send(file("app.conf", "2"));
    send(current);
    Files.writeString(directory.resolve("app.conf"), "1");
    Files.delete(directory.resolve("added"));
    Files.writeString(directory.resolve("state"), "by the task");

    files.noteRestore();
    send(current);

    assertThat(directory.resolve("app.conf")).hasContent("3");
    assertThat(directory.resolve("added")).hasContent("1");
    assertThat(directory.resolve("state")).hasContent("by the task");
  }
}
