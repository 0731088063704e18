package io.swarmd.images;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Blobs arrive from other nodes, and become an archive for the Engine. */
@Timeout(TEST_SECONDS)
class ReceivedImageTest {

  private static final int SIZE = 1_000_000;
  private static final Manifest.Platform AMD64 = new Manifest.Platform("linux", "amd64", "");

  private final TestImage image = new TestImage(SIZE, 10);
  private final String layer = TestImage.digest(image.layers.getFirst());
  private final List<String> reads = new CopyOnWriteArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private Instant now = Instant.EPOCH;
  @TempDir private Path directory;
  private ReceivedBlobs parts;

  @BeforeEach
  void open() throws IOException {
    parts = new ReceivedBlobs(directory, () -> now);
  }

  /** Nodes that are used in turn. */
  private final class Nodes implements BlobSources {

    private final List<Source> sources;
    private int current;

    Nodes(Source... sources) {
      this.sources = List.of(sources);
    }

    @Override
    public synchronized Source current() throws IOException {
      if (current == sources.size()) {
        throw new IOException("no node has it");
      }
      return sources.get(current);
    }

    @Override
    public synchronized void failed(Source source, String reason) {
      failures.add(reason);
      current += source == sources.get(current) ? 1 : 0;
    }
  }

  private InputStream good(String digest, long offset) {
    byte[] part = image.part(digest);
    reads.add(offset + " of " + part.length);
    return new ByteArrayInputStream(part, (int) offset, part.length - (int) offset);
  }

  private ReceivedImage receive(Manifest manifest, BlobSources.Source... sources) {
    return parts.receive(manifest, new Nodes(sources), (part, offset) -> Optional.empty());
  }

  private byte[] fetchBase(ReceivedImage coming) throws IOException {
    Blob base = image.platform().layers().getFirst();
    coming.fetch(List.of(base));
    try (InputStream bytes = coming.open(base, 0)) {
      return bytes.readAllBytes();
    }
  }

  private static Map<String, byte[]> entries(LoadArchive archive, int omitted) throws IOException {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    archive.fetchLayers(omitted);
    archive.write(omitted, written);
    Map<String, byte[]> entries = new HashMap<>();
    TarArchiveInputStream tar = new TarArchiveInputStream(new ByteArrayInputStream(written.toByteArray()));
    for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
      entries.put(entry.getName(), tar.readAllBytes());
    }
    return entries;
  }

  private static String path(String digest) {
    return "blobs/sha256/" + Blob.hex(digest);
  }

  @Test
  @Tag("images-between-nodes-5")
  void archiveHasOnePlatformWithoutTheSharedLayers() throws Exception {
    String top = TestImage.digest(image.layers.getLast());
    LoadArchive archive = LoadArchive.of(receive(image.index(), this::good), AMD64);

    Map<String, byte[]> entries = entries(archive, 1);

    assertThat(archive.diffIds()).containsExactly(layer, top);
    assertThat(entries).containsOnlyKeys("oci-layout", "index.json", "manifest.json", path(image.index().digest()),
        path(image.platform().digest()), path(image.id()), path(top));
    assertThat(entries.get("index.json")).asString(StandardCharsets.UTF_8).contains(image.index().digest());
    assertThat(entries.get("manifest.json")).asString(StandardCharsets.UTF_8)
        .isEqualTo("[{\"Config\":\"%s\",\"Layers\":[\"%s\",\"%s\"]}]", path(image.id()), path(layer), path(top));
    assertThat(reads).doesNotContain("0 of " + SIZE);
    assertThat(entries(archive, 0).get(path(layer))).isEqualTo(image.layers.getFirst());
  }

  @Test
  void rejectsAnIndexWithoutThePlatform() {
    assertThatThrownBy(() -> LoadArchive.of(receive(image.index(), this::good), new Manifest.Platform("linux", "arm64", "v8")))
        .hasMessage("the image has no manifest for linux/arm64");
  }

  @Test
  @Tag("images-between-nodes-9")
  void anotherNodeContinuesAtTheBlockWhereOneDied() throws Exception {
    ReceivedImage coming =
        receive(image.platform(), (digest, offset) -> new ByteArrayInputStream(image.part(digest), 0, 600_000), this::good);
    assertThat(fetchBase(coming)).isEqualTo(image.layers.getFirst());
    assertThat(reads).containsExactly("524288 of " + SIZE);
    assertThat(failures).containsExactly("it ended after 524288 of " + SIZE + " bytes");
  }

  @Test
  @Tag("images-between-nodes-11")
  void withholdsCorruptBlobAndFailsOver() throws Exception {
    CompletableFuture<Void> opened = new CompletableFuture<>();
    ReceivedImage coming = receive(image.platform(), (digest, offset) -> {
      opened.join();
      byte[] wrong = image.part(digest).clone();
      wrong[SIZE / 2]++;
      return new ByteArrayInputStream(wrong);
    }, this::good);
    try (InputStream third = coming.open(layer, 0).orElseThrow()) {
      opened.complete(null);
      assertThatThrownBy(third::readAllBytes).isInstanceOf(IOException.class);
    }
    assertThat(fetchBase(coming)).isEqualTo(image.layers.getFirst());
    assertThat(reads).containsExactly("0 of " + SIZE);
    assertThat(failures).containsExactly("it sent wrong bytes");
  }

  /** Sends the first half, and the rest once the latch opens. */
  private InputStream slow(String digest, CountDownLatch rest) {
    byte[] part = image.part(digest);
    return new InputStream() {
      private int position;

      @Override
      public int read() throws IOException {
        try {
          if (position == part.length / 2) {
            rest.await();
          }
        } catch (InterruptedException interrupted) {
          throw new IOException(interrupted);
        }
        return position == part.length ? -1 : part[position++] & 0xff;
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int half = part.length / 2;
        return super.read(target, offset, position < half ? Math.min(length, half - position) : length);
      }
    };
  }

  @Test
  void servesThirdNodeDuringDownload() throws Exception {
    CountDownLatch rest = new CountDownLatch(1);
    ReceivedImage coming = receive(image.platform(), (digest, offset) -> slow(digest, rest));
    try (InputStream third = parts.image(image.platform().digest()).orElseThrow().open(layer, 0).orElseThrow()) {
      assertThat(third.readNBytes(Block.SIZE)).isEqualTo(Arrays.copyOf(image.layers.getFirst(), Block.SIZE));
      rest.countDown();
      assertThat(third.readAllBytes()).hasSize(SIZE - Block.SIZE);
    }
    coming.finish();
    assertThat(coming.open(layer, 0)).isPresent();
    assertThat(coming.open(TestImage.digest(image.layers.getLast()), 0)).as("from the Engine").isEmpty();
  }

  /** The reader and the fetching thread both create the file. */
  @Test
  @Tag("longer")
  void blobIsReadableRightAfterRequest() throws Exception {
    String small = TestImage.digest(image.layers.getLast());
    Manifest manifest = image.platform();
    Nodes nodes = new Nodes((_, _) -> new ByteArrayInputStream(image.layers.getLast()));
    for (int time = 0; time < 3000; time++) {
      ReceivedImage coming = new ReceivedBlobs(directory, () -> now).receive(manifest, nodes, (_, _) -> Optional.empty());
      try (InputStream part = coming.open(small, 0).orElseThrow()) {
        assertThat(part.readAllBytes()).isEqualTo(image.layers.getLast());
      }
    }
  }

  @Test
  @Tag("images-between-nodes-27")
  void aFullDiskEndsTheTransferWithTheReason() throws Exception {
    Files.createSymbolicLink(directory.resolve(Blob.hex(layer)), Path.of("/dev/full"));
    assertThatThrownBy(() -> fetchBase(receive(image.platform(), this::good, this::good)))
        .hasMessage("blobs of images cannot be written to " + directory + ": No space left on device");
    assertThat(failures).as("no source is at fault").isEmpty();
  }

  @Test
  @Tag("images-between-nodes-10")
  void reportsMissingSource() {
    assertThatThrownBy(() -> fetchBase(receive(image.platform()))).hasMessage("no node has it");
  }

  @Test
  @Tag("images-between-nodes-26")
  void deletesFilesAfterUseAndOnRestart() throws Exception {
    ReceivedImage coming = receive(image.platform(), this::good);
    fetchBase(coming);
    now = now.plusSeconds(601);
    parts.sweep();
    assertThat(files()).as("while other layers arrive").isEqualTo(1);
    fetchBase(coming);
    coming.finish();
    now = now.plusSeconds(599);
    parts.sweep();
    assertThat(files()).isEqualTo(1);
    now = now.plusSeconds(2);
    parts.sweep();
    assertThat(files()).isZero();
    assertThat(parts.image(image.platform().digest())).isEmpty();

    fetchBase(receive(image.platform(), this::good));
    parts = new ReceivedBlobs(directory, () -> now);
    assertThat(files()).as("after a crash").isZero();
  }

  private long files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.count();
    }
  }
}
