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

class TargetFolderTest {

  /** The SHA-256 of "abc". */
  private static final String ID = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
  private static final String PACK = "data/" + ID;

  @TempDir
  private Path folder;
  private Instant now = Instant.EPOCH;

  @BeforeEach
  void create() {
    ask(call(Action.CREATE, ""));
  }

  private FolderCall.Builder call(Action action, String path) {
    return FolderCall.newBuilder().setFolder(folder.toString()).setAction(action).setPath(path);
  }

  private FolderCall.Builder upload(String path, String text) {
    return call(Action.WRITE, path).setUploadId(UUID.randomUUID().toString()).setLength(3).setData(ByteString.copyFromUtf8(text));
  }

  private FolderAnswer ask(FolderCall.Builder call) {
    return TargetFolder.answer(call.build(), now);
  }

  @Test
  void fileAppearsWhenItIsWhole() {
    FolderCall.Builder upload = upload(PACK, "ab");
    ask(upload);
    assertThat(ask(call(Action.READ, PACK)).getAbsent()).isTrue();

    ask(upload.setOffset(2).setData(ByteString.copyFromUtf8("c")));

    assertThat(folder.resolve("data/ba/" + ID)).hasContent("abc");
    assertThat(ask(call(Action.READ, PACK).setOffset(1).setLength(1)))
        .isEqualTo(FolderAnswer.newBuilder().setSize(3).setData(ByteString.copyFromUtf8("b")).build());
    assertThat(ask(call(Action.LIST, "data")).getFilesList())
        .containsExactly(FolderFile.newBuilder().setName(ID).setSize(3).build());
    assertThat(ask(call(Action.LIST, "data").setAfter(ID)).getFilesList()).isEmpty();
  }

  @Test
  void callsMayBeRepeated() {
    FolderCall.Builder first = upload(PACK, "a");
    FolderCall.Builder second = first.clone().setOffset(1).setData(ByteString.copyFromUtf8("b"));
    FolderCall.Builder last = first.clone().setOffset(2).setData(ByteString.copyFromUtf8("c"));

    assertThat(Stream.of(first, first, second, second, last, last).map(this::ask))
        .containsOnly(FolderAnswer.getDefaultInstance());
    assertThat(folder.resolve("data/ba/" + ID)).hasContent("abc");
    assertThat(Stream.of(PACK, PACK).map(path -> ask(call(Action.DELETE, path)))).containsOnly(FolderAnswer.getDefaultInstance());
    assertThat(folder.resolve("data/ba")).isEmptyDirectory();
  }

  @Test
  void noFileIsReplacedByOtherContent() {
    ask(upload(PACK, "abc"));
    ask(upload("config", "one"));

    assertThat(ask(upload(PACK, "abd")).getError()).endsWith("a file arrived damaged");
    assertThat(ask(upload("config", "two")).getError()).endsWith("there is a repository already");
    assertThat(ask(call(Action.DELETE, "config")).getError()).endsWith("is never deleted");

    assertThat(folder.resolve("data/ba/" + ID)).hasContent("abc");
    assertThat(folder.resolve("config")).hasContent("one");
    assertThat(folder.resolve("uploads")).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"../config", "/config", "data/../config", "keys/x", "uploads/" + ID, ""})
  void onlyFilesOfARepositoryHaveAPath(String path) {
    assertThat(ask(call(Action.READ, path)).getError()).endsWith("a repository has no such file");
  }

  @Test
  void folderWithOtherFilesBecomesNoRepository() throws IOException {
    Files.createDirectory(folder.resolve("lost+found"));
    ask(call(Action.CREATE, ""));
    Files.writeString(folder.resolve("notes.txt"), "mine");

    assertThat(ask(call(Action.CREATE, "")).getError()).contains("it has other files");
  }

  @Test
  void nothingIsWrittenWhereTheDiskIsNotMounted(@TempDir Path mountPoint) {
    assertThat(ask(upload(PACK, "abc").setFolder(mountPoint.toString())).getError())
        .endsWith("the repository is gone");

    assertThat(mountPoint).isEmptyDirectory();
  }

  @Test
  void abandonedUploadGoesAfterAnHour() throws IOException {
    FolderCall.Builder first = upload(PACK, "a");
    ask(first);
    Path abandoned = folder.resolve("uploads").resolve(first.getUploadId());
    now = Files.getLastModifiedTime(abandoned).toInstant().plus(Duration.ofMinutes(59));
    ask(upload(PACK, "abc"));
    assertThat(abandoned).exists();

    now = now.plus(Duration.ofMinutes(2));
    ask(upload(PACK, "abc"));

    assertThat(abandoned).doesNotExist();
  }

  @Test
  void noRepositoryIsCreatedInsideAnother() {
    ask(upload("config", "abc"));
    Path inner = folder.resolve("more/inner");

    assertThat(ask(call(Action.CREATE, "").setFolder(inner.toString())).getError())
        .isEqualTo(inner + ": it is inside the repository " + folder + ": choose a directory outside it");
    assertThat(inner.getParent()).doesNotExist();
  }
}
