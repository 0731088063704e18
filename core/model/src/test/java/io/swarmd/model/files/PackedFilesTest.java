package io.swarmd.model.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.api.v1.PackedFolder;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PackedFilesTest {

  private static PackedFile file(String name) {
    return PackedFile.newBuilder().setName(name).setContent(ByteString.EMPTY).build();
  }

  private static PackedFile directory(List<PackedFile> files) {
    return PackedFile.newBuilder().setName("a").setFolder(PackedFolder.newBuilder().addAllFiles(files)).build();
  }

  private static void assertRejected(PackedFile file) {
    assertThatIllegalArgumentException().isThrownBy(() -> PackedFiles.unpack(PackedFiles.pack(file)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "..", "%2E%2E", "a/b", "a%2Fb", "../a", "a%00", "a?b", "a b"})
  void nameIsSinglePathSegment(String name) {
    assertRejected(directory(List.of(directory(List.of(file(name))))));
  }

  @Test
  void noFileIsWrittenThroughALink() {
    PackedFile link = PackedFile.newBuilder().setName("a").setLink("../..").build();

    assertRejected(link);
    assertRejected(directory(List.of(link, file("%61"))));
  }

  @Test
  void enforcesLimits() {
    PackedFile deep = file("a");
    for (int level = 0; level < PackedFiles.MAX_DEPTH; level++) {
      deep = directory(List.of(deep));
    }
    assertThat(PackedFiles.unpack(PackedFiles.pack(deep))).isEqualTo(deep);
    assertRejected(directory(List.of(deep)));
    assertRejected(directory(IntStream.range(0, PackedFiles.MAX_FILES).mapToObj(number -> file("f" + number)).toList()));
    assertRejected(PackedFile.newBuilder().setContent(ByteString.copyFrom(new byte[2 * PackedFiles.MAX_BYTES])).build());
    assertThatIllegalArgumentException().isThrownBy(() -> PackedFiles.unpack(ByteString.copyFromUtf8("plain")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"caf%C3%A9", "latin%E9", "a%20b%3F%25", "../tmp", "tmp"})
  void pathsKeepAllTheirBytes(String escaped) {
    assertThat(PackedFiles.escaped(PackedFiles.path(escaped))).isEqualTo(escaped);
  }

  @Test
  void longPathGetsValidName() {
    String name = UploadedFileName.of("shop", "deep/".repeat(30) + "my nginx.conf", false);

    assertThat(name).hasSize(64).matches("shop_mount\\.[\\w-]+my-nginx\\.conf\\.[0-9a-f]{8}");
    assertThat(UploadedFileName.isUploadedFile(Annotations.newBuilder().setName(name).putLabels(Stack.LABEL, "shop").build()))
        .isTrue();
    assertThat(UploadedFileName.isUploadedFile(Annotations.newBuilder().setName("shop_mount.conf").putLabels(Stack.LABEL, "shop")
        .build()))
        .isFalse();
  }
}
