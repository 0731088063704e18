package io.swarmd.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedImagesTest {

  private final TestImage image = new TestImage(3000, 700, 3000);
  private final Map<String, byte[]> archives = new HashMap<>();
  private final AtomicInteger saved = new AtomicInteger();
  private Instant now = Instant.EPOCH;
  @TempDir private Path directory;
  private SavedImages images;

  @BeforeEach
  void open() throws IOException {
    images = new SavedImages(directory, id -> {
      saved.incrementAndGet();
      return new ByteArrayInputStream(archives.get(id));
    }, () -> now);
  }

  private byte[] read(String id, String digest, long offset) throws IOException {
    try (InputStream part = images.get(id).open(digest, offset).orElseThrow()) {
      return part.readAllBytes();
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  @Tag("images-between-nodes-16")
  void allLayoutsGiveTheSameManifestAndParts() throws IOException {
    for (byte[] archive : List.of(image.older(), image.later())) {
      archives.put(image.id(), archive);
      open();
      assertThat(images.get(image.id()).manifest()).isEqualTo(image.platform());
      for (byte[] layer : image.layers) {
        assertThat(read(image.id(), TestImage.digest(layer), 0)).isEqualTo(layer);
      }
      assertThat(read(image.id(), image.id(), 1)).asString(StandardCharsets.UTF_8).isEqualTo(image.settings.substring(1));
      assertThat(images.get(image.id()).open(Blob.digest("another"), 0)).isEmpty();
    }
    assertThat(saved).hasValue(2);
  }

  @Test
  @Tag("images-between-nodes-17")
  void anImageOfTheContainerdStoreKeepsItsManifests() throws IOException {
    archives.put(image.index().digest(), image.ofContainerd(-1));
    assertThat(images.manifest(image.index().digest())).isEqualTo(image.index());
    assertThat(read(image.index().digest(), image.platform().digest(), 0)).asString(StandardCharsets.UTF_8)
        .isEqualTo(image.platform().text());
  }

  /** An Engine that got the base from a registry, and one that built on it, know it by different digests. */
  @Test
  @Tag("images-between-nodes-6")
  void aCompressedLayerIsFoundByTheDigestThatItHasWithoutCompression() throws IOException {
    byte[] layer = image.layers.getFirst();
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    try (GZIPOutputStream compressing = new GZIPOutputStream(written)) {
      compressing.write(layer);
    }
    byte[] compressed = written.toByteArray();
    Manifest pulled = new Manifest("application/vnd.oci.image.manifest.v1+json", "{\"config\":{\"size\":1,\"digest\":\""
        + image.id() + "\"},\"layers\":[{\"size\":1,\"digest\":\"" + TestImage.digest(compressed) + "\"}]}");
    String blobs = "blobs/sha256/";
    archives.put(pulled.digest(), new TestImage.Tar().file(blobs + Blob.hex(image.id()), image.settings)
        .file(blobs + Blob.hex(pulled.digest()), pulled.text()).file(blobs + Blob.hex(TestImage.digest(compressed)), compressed)
        .file("manifest.json", "[{\"Config\":\"" + blobs + Blob.hex(image.id()) + "\",\"Layers\":[\"" + blobs
            + Blob.hex(TestImage.digest(compressed)) + "\"]}]").bytes());
    assertThat(read(pulled.digest(), TestImage.digest(compressed), 0)).isEqualTo(compressed);
    assertThat(read(pulled.digest(), TestImage.digest(layer), 0)).isEqualTo(layer);
    assertThat(read(pulled.digest(), TestImage.digest(layer), 2990)).isEqualTo(Arrays.copyOfRange(layer, 2990, 3000));
  }

  @Test
  @Tag("images-between-nodes-18")
  void anImageWithMissingLayersIsNotSaved() throws IOException {
    archives.put(image.index().digest(), image.ofContainerd(1));
    assertThatThrownBy(() -> images.manifest(image.index().digest())).isInstanceOf(IOException.class)
        .hasMessageContaining("the Engine does not have all layers of image " + image.index().digest());
    assertThat(files()).isEmpty();
  }

  @Test
  @Tag("images-between-nodes-26")
  void deletesFilesAfterUseAndOnRestart() throws IOException {
    archives.put(image.id(), image.older());
    images.get(image.id());
    now = now.plusSeconds(599);
    images.sweep();
    images.get(image.id());
    now = now.plusSeconds(599);
    images.sweep();
    assertThat(files()).hasSize(1);
    assertThat(saved).hasValue(1);
    try (InputStream open = images.get(image.id()).open(image.id(), 0).orElseThrow()) {
      now = now.plusSeconds(601);
      images.sweep();
      assertThat(files()).isEmpty();
      assertThat(open.readAllBytes()).hasSize(image.settings.length());
    }
    assertThat(images.manifest(image.id())).isEqualTo(image.platform());
    assertThat(saved).as("manifests stay").hasValue(1);

    images.get(image.id());
    assertThat(files()).hasSize(1);
    open();
    assertThat(files()).as("after a crash").isEmpty();
    assertThat(images.ids(image.platform().digest())).containsExactly(image.id());
  }

  @Test
  @Tag("images-between-nodes-28")
  void reportsFullDisk() throws IOException {
    archives.put(image.id(), image.older());
    Files.createSymbolicLink(directory.resolve(Blob.hex(image.id()) + ".tar"), Path.of("/dev/full"));
    assertThatThrownBy(() -> images.get(image.id())).isInstanceOf(IOException.class)
        .hasMessage("image " + image.id() + " cannot be saved to " + directory + ": No space left on device");
    assertThat(images.get(image.id()).manifest()).as("with room again").isEqualTo(image.platform());
  }

  @Test
  void readsLongTarNames() throws IOException {
    String name = "a/long/".repeat(40) + "name";
    String line = " path=" + name + "\n";
    byte[] tar = new TestImage.Tar().entry("x", 'x', "", (line.length() + 3 + line).getBytes(StandardCharsets.UTF_8))
        .file("short", "one").entry("y", 'L', "", (name + "2\0").getBytes(StandardCharsets.UTF_8)).file("short", "two").bytes();
    TarFile file = TarFile.write(new ByteArrayInputStream(tar), directory.resolve("t"));
    assertThat(file.text(file.entry(name).orElseThrow())).isEqualTo("one");
    assertThat(file.text(file.entry(name + "2").orElseThrow())).isEqualTo("two");
    assertThatThrownBy(() -> TarFile.write(new ByteArrayInputStream(tar, 0, tar.length - 1400), directory.resolve("u")))
        .hasMessage("the Engine stopped while it saved the image");
  }

  @Test
  void recordsAndArchiveFollowAnImageToItsNewId() throws IOException {
    String next = Blob.digest("in the other store");
    String onOtherNode = Blob.digest("on another node");
    archives.put(image.id(), image.older());
    images.retain(image.id());
    images.addAliases(image.id(), List.of("app:1@" + onOtherNode, "app:1"));

    images.changeId(image.id(), next);
    open();

    assertThat(images.digests(next)).containsExactlyInAnyOrder(image.id(), image.platform().digest(), onOtherNode);
    assertThat(images.digests(next)).allSatisfy(digest -> assertThat(images.ids(digest)).containsExactly(next));
    assertThat(images.retained().ids()).containsExactly(next);
    images.forget(next);
    open();
    assertThat(images.ids(image.id())).isEmpty();
  }

  /** Before 0.8, nodes recorded any manifest that they received. */
  @Test
  void replacedManifestStillIdentifiesTheImage() throws IOException {
    images.remember(image.id(), image.index());
    archives.put(image.id(), image.older());

    images.get(image.id());

    assertThat(images.manifest(image.id())).isEqualTo(image.platform());
    assertThat(images.ids(image.index().digest())).containsExactly(image.id());
  }
}
