package io.swarmd.model.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.FileBlob;
import io.swarmd.api.v1.PackedFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UploadListingTest {

  private static FileBlob blob(String content) throws IOException {
    return UploadListing.copy(new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8)), Long.MAX_VALUE,
        OutputStream.nullOutputStream());
  }

  private static UploadListing listing(String name, FileBlob blob) {
    PackedFile.Builder root = PackedFile.newBuilder();
    root.getFolderBuilder().addFilesBuilder().setName(name).setBlob(blob);
    return new UploadListing(root.build());
  }

  private static UploadListing parsed(UploadListing listing) {
    return UploadListing.parse(listing.packed(), Upload.of("shop", "site", listing).image());
  }

  @Test
  void mountNamesItsImage() throws IOException {
    UploadListing listing = listing("index.html", blob("hello"));
    Upload upload = Upload.of("My_Shop", "site", listing);

    assertThat(parsed(listing)).isEqualTo(listing);
    assertThat(Upload.of(upload.mountAt("/site"))).contains(upload);
    assertThat(upload.image()).startsWith("my_shop-upload.").matches(Upload::isImage);
    assertThat(List.of("", "localhost/", "docker.io/library/"))
        .allSatisfy(host -> assertThat(Upload.imageListedAs(host + upload.image())).hasValue(upload.image()));
    assertThat(Upload.imageListedAs("registry.test/" + upload.image())).isEmpty();
    assertThat(Upload.of(upload.mountAt("/site").toBuilder().clearVolumeOptions().build())).as("a user's volume").isEmpty();
  }

  @Test
  void listingOfAnotherVersionIsRejected() throws IOException {
    String image = Upload.of("shop", "site", listing("a", blob("one"))).image();
    ByteString other = listing("a", blob("two")).packed();

    assertThatIllegalArgumentException().isThrownBy(() -> UploadListing.parse(other, image)).withMessageContaining("is not that");
  }

  @Test
  void listingCannotLeaveItsDirectoryOrExceedTheLimit() throws IOException {
    FileBlob blob = blob("one");

    assertThat(List.of(listing("..", blob), listing("a/b", blob), listing("a", blob.toBuilder().setSize(-1).build()),
        listing("a", blob.toBuilder().setSize(UploadListing.MAX_BYTES + 1).build()),
        listing("a", blob.toBuilder().clearDigest().build())))
        .allSatisfy(listing -> assertThatIllegalArgumentException().isThrownBy(() -> parsed(listing)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "two"})
  void otherContentIsRejected(String content) throws IOException {
    FileBlob blob = blob("one");
    InputStream received = new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8));

    assertThatIOException().isThrownBy(() -> UploadListing.copyVerified(blob, received, OutputStream.nullOutputStream()));
  }
}
