package io.swarmd.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
  void create() throws IOException {
    ask(call(Action.CREATE, ""));
  }

  private FolderCall.Builder call(Action action, String path) {
    return FolderCall.newBuilder().setFolder(folder.toString()).setAction(action).setPath(path);
  }

  private FolderCall.Builder upload(String path, String text) {
    return call(Action.WRITE, path).setUploadId(UUID.randomUUID().toString()).setLength(3).setData(ByteString.copyFromUtf8(text));
  }

  private FolderAnswer ask(FolderCall.Builder call) throws IOException {
    return TargetFolder.answer(call.build(), now);
  }

  @Test
  void fileAppearsWhenItIsWhole() throws IOException {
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
  void noFileIsReplacedByOtherContent() throws IOException {
    ask(upload(PACK, "abc"));
    ask(upload("config", "one"));

    assertThatThrownBy(() -> ask(upload(PACK, "abd"))).hasMessageEndingWith("a file arrived damaged");
    assertThatThrownBy(() -> ask(upload("config", "two"))).hasMessageEndingWith("there is a repository already");
    assertThatThrownBy(() -> ask(call(Action.DELETE, "config"))).hasMessageEndingWith("is never deleted");

    assertThat(folder.resolve("data/ba/" + ID)).hasContent("abc");
    assertThat(folder.resolve("config")).hasContent("one");
    assertThat(folder.resolve("uploads")).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"../config", "/config", "data/../config", "keys/x", "uploads/" + ID, ""})
  void onlyFilesOfARepositoryHaveAPath(String path) {
    assertThatThrownBy(() -> ask(call(Action.READ, path))).hasMessageEndingWith("a repository has no such file");
  }

  @Test
  void folderWithOtherFilesBecomesNoRepository() throws IOException {
    Files.createDirectory(folder.resolve("lost+found"));
    ask(call(Action.CREATE, ""));
    Files.writeString(folder.resolve("notes.txt"), "mine");

    assertThatThrownBy(() -> ask(call(Action.CREATE, ""))).hasMessageContaining("it has other files");
  }

  @Test
  void nothingIsWrittenWhereTheDiskIsNotMounted(@TempDir Path mountPoint) {
    assertThatThrownBy(() -> ask(upload(PACK, "abc").setFolder(mountPoint.toString())))
        .hasMessageEndingWith("the repository is gone");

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
}
