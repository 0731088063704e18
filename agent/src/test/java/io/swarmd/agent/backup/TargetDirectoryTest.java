package io.swarmd.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.FolderCall;
import io.swarmd.api.v1.FolderCall.Action;
import io.swarmd.api.v1.FolderFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TargetDirectoryTest {

  /** The SHA-256 of "abc". */
  private static final String ID = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
  private static final String PACK = "data/" + ID;

  @TempDir
  private Path directory;
  private Instant now = Instant.EPOCH;

  @BeforeEach
  void create() {
    send(call(Action.CREATE, ""));
  }

  private FolderCall.Builder call(Action action, String path) {
    return FolderCall.newBuilder().setFolder(directory.toString()).setAction(action).setPath(path);
  }

  private FolderCall.Builder upload(String path, String text) {
    return call(Action.WRITE, path).setUploadId(UUID.randomUUID().toString()).setLength(3).setData(ByteString.copyFromUtf8(text));
  }

  private FolderAnswer send(FolderCall.Builder call) {
    return TargetDirectory.handle(call.build(), now);
  }

  @Test
  void fileAppearsWhenComplete() {
    FolderCall.Builder upload = upload(PACK, "ab");
    send(upload);
    assertThat(send(call(Action.READ, PACK)).getAbsent()).isTrue();

    send(upload.setOffset(2).setData(ByteString.copyFromUtf8("c")));

    assertThat(directory.resolve("data/ba/" + ID)).hasContent("abc");
    assertThat(send(call(Action.READ, PACK).setOffset(1).setLength(1)))
        .isEqualTo(FolderAnswer.newBuilder().setSize(3).setData(ByteString.copyFromUtf8("b")).build());
    assertThat(send(call(Action.LIST, "data")).getFilesList())
        .containsExactly(FolderFile.newBuilder().setName(ID).setSize(3).build());
    assertThat(send(call(Action.LIST, "data").setAfter(ID)).getFilesList()).isEmpty();
  }

  @Test
  void callsMayBeRepeated() {
    FolderCall.Builder first = upload(PACK, "a");
    FolderCall.Builder second = first.clone().setOffset(1).setData(ByteString.copyFromUtf8("b"));
    FolderCall.Builder last = first.clone().setOffset(2).setData(ByteString.copyFromUtf8("c"));

    assertThat(Stream.of(first, first, second, second, last, last).map(this::send))
        .containsOnly(FolderAnswer.getDefaultInstance());
    assertThat(directory.resolve("data/ba/" + ID)).hasContent("abc");
    assertThat(Stream.of(PACK, PACK).map(path -> send(call(Action.DELETE, path))))
        .containsOnly(FolderAnswer.getDefaultInstance());
    assertThat(directory.resolve("data/ba")).isEmptyDirectory();
  }

  @Test
  void noFileIsReplacedByOtherContent() {
    send(upload(PACK, "abc"));
    send(upload("config", "one"));

    assertThat(send(upload(PACK, "abd")).getError()).endsWith("a file arrived damaged");
    assertThat(send(upload("config", "two")).getError()).endsWith("there is a repository already");
    assertThat(send(call(Action.DELETE, "config")).getError()).endsWith("is never deleted");

    assertThat(directory.resolve("data/ba/" + ID)).hasContent("abc");
    assertThat(directory.resolve("config")).hasContent("one");
    assertThat(directory.resolve("uploads")).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"../config", "/config", "data/../config", "keys/x", "uploads/" + ID, ""})
  void onlyFilesOfARepositoryHaveAPath(String path) {
    assertThat(send(call(Action.READ, path)).getError()).endsWith("a repository has no such file");
  }

  @Test
  void directoryWithOtherFilesBecomesNoRepository() throws IOException {
    Files.createDirectory(directory.resolve("lost+found"));
    send(call(Action.CREATE, ""));
    Files.writeString(directory.resolve("notes.txt"), "mine");

    assertThat(send(call(Action.CREATE, "")).getError()).contains("it has other files");
  }

  @Test
  void nothingIsWrittenWhereTheDiskIsNotMounted(@TempDir Path mountPoint) {
    assertThat(send(upload(PACK, "abc").setFolder(mountPoint.toString())).getError())
        .endsWith("the repository is gone");

    assertThat(mountPoint).isEmptyDirectory();
  }

  @Test
  void deletesAbandonedUploadAfterAnHour() throws IOException {
    FolderCall.Builder first = upload(PACK, "a");
    send(first);
    Path abandoned = directory.resolve("uploads").resolve(first.getUploadId());
    now = Files.getLastModifiedTime(abandoned).toInstant().plus(Duration.ofMinutes(59));
    send(upload(PACK, "abc"));
    assertThat(abandoned).exists();

    now = now.plus(Duration.ofMinutes(2));
    send(upload(PACK, "abc"));

    assertThat(abandoned).doesNotExist();
  }

  @Test
  void noRepositoryIsCreatedInsideAnother() {
    send(upload("config", "abc"));
    Path inner = directory.resolve("more/inner");

    assertThat(send(call(Action.CREATE, "").setFolder(inner.toString())).getError())
        .isEqualTo(inner + ": it is inside the repository " + directory + ": choose a directory outside it");
    assertThat(inner.getParent()).doesNotExist();
  }
}
