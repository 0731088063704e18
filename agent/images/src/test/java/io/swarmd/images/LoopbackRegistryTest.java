package io.swarmd.images;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The registry serves an Engine while blobs arrive from other nodes. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class LoopbackRegistryTest {

  private static final int SIZE = 1_000_000;

  private final TestImage image = new TestImage(SIZE, 10);
  private final String layer = TestImage.digest(image.layers.getFirst());
  private final List<String> reads = new CopyOnWriteArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private Instant now = Instant.EPOCH;
  @TempDir private Path directory;
  private ReceivedBlobs parts;
  private LoopbackRegistry registry;
  private String login = "";

  @BeforeEach
  void open() throws IOException {
    parts = new ReceivedBlobs(directory, () -> now);
    registry = new LoopbackRegistry(
        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0)));
  }

  @AfterEach
  void close() {
    registry.close();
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

    @Override
    public void abort(IOException reason) {
      failures.add("gave up: " + reason.getMessage());
    }
  }

  private InputStream good(String digest, long offset) {
    byte[] part = image.part(digest);
    reads.add(offset + " of " + part.length);
    return new ByteArrayInputStream(part, (int) offset, part.length - (int) offset);
  }

  private ReceivedImage receive(Manifest manifest, BlobSources.Source... sources) {
    ReceivedImage coming = parts.receive(manifest, new Nodes(sources), (part, offset) -> Optional.empty());
    LoopbackRegistry.Login admitted = registry.admit(coming);
    login = encoded(admitted.user() + ":" + admitted.password());
    return coming;
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private HttpResponse<byte[]> get(String path, String... headers) throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + registry.address() + path))
        .version(HttpClient.Version.HTTP_1_1);
    if (!login.isEmpty()) {
      request.header("Authorization", "Basic " + login);
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }
  }

  @Test
  void servesManifestThenBlobs() throws Exception {
    receive(image.index(), this::good);
    assertThat(get("/v2/").statusCode()).isEqualTo(200);
    HttpResponse<byte[]> index = get("/v2/app/manifests/" + image.index().digest());
    assertThat(index.body()).asString(StandardCharsets.UTF_8).isEqualTo(image.index().text());
    assertThat(index.headers().firstValue("Content-Type")).contains("application/vnd.oci.image.index.v1+json");
    assertThat(index.headers().firstValue("Docker-Content-Digest")).contains(image.index().digest());
    assertThat(get("/v2/app/blobs/" + layer).statusCode()).as("before its manifest").isEqualTo(404);
    assertThat(get("/v2/app/manifests/" + image.platform().digest()).body()).asString(StandardCharsets.UTF_8)
        .isEqualTo(image.platform().text());
    assertThat(get("/v2/app/blobs/" + layer).body()).isEqualTo(image.layers.getFirst());
    HttpResponse<byte[]> rest = get("/v2/app/blobs/" + layer, "Range", "bytes=999990-");
    assertThat(rest.statusCode()).isEqualTo(206);
    assertThat(rest.body()).isEqualTo(Arrays.copyOfRange(image.layers.getFirst(), 999_990, SIZE));
    HttpResponse<byte[]> unknown = get("/v2/app/manifests/" + Blob.digest("another"));
    assertThat(unknown.statusCode()).isEqualTo(404);
    assertThat(new String(unknown.body(), StandardCharsets.UTF_8)).startsWith("{\"errors\":[{\"code\":\"MANIFEST_UNKNOWN\",");
  }

  @Test
  @Tag("images-between-nodes-21")
  void rejectsOtherLocalClients() throws Exception {
    receive(image.platform(), this::good);
    login = "";
    HttpResponse<byte[]> refused = get("/v2/app/manifests/" + image.platform().digest());
    assertThat(refused.statusCode()).isEqualTo(401);
    assertThat(refused.headers().firstValue("WWW-Authenticate")).contains("Basic realm=\"swarmd\"");
    login = encoded("swarmd:guess");
    assertThat(get("/v2/").statusCode()).isEqualTo(401);
  }

  @Test
  void rejectsTlsImmediately() throws IOException {
    URI address = URI.create("http://" + registry.address());
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      socket.getOutputStream().write(0x16);
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 400 Bad Request\r\n");
    }
  }

  @Test
  @Tag("images-between-nodes-9")
  void anotherNodeContinuesAtTheBlockWhereOneDied() throws Exception {
    receive(image.platform(), (digest, offset) -> new ByteArrayInputStream(image.part(digest), 0, 600_000), this::good);
    assertThat(get("/v2/app/blobs/" + layer).body()).isEqualTo(image.layers.getFirst());
    assertThat(reads).containsExactly("524288 of " + SIZE);
    assertThat(failures).containsExactly("it ended after 524288 of " + SIZE + " bytes");
  }

  @Test
  @Tag("images-between-nodes-11")
  void withholdsCorruptBlobAndFailsOver() throws Exception {
    receive(image.platform(), (digest, offset) -> {
      byte[] wrong = image.part(digest).clone();
      wrong[SIZE / 2]++;
      return new ByteArrayInputStream(wrong);
    }, this::good);
    assertThatThrownBy(() -> get("/v2/app/blobs/" + layer)).isInstanceOf(IOException.class);
    assertThat(get("/v2/app/blobs/" + layer).body()).isEqualTo(image.layers.getFirst());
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
    receive(image.platform(), this::good, this::good);
    assertThatThrownBy(() -> get("/v2/app/blobs/" + layer)).isInstanceOf(IOException.class);
    assertThat(failures).containsOnly(
        "gave up: blobs of images cannot be written to " + directory + ": No space left on device");
  }

  @Test
  @Tag("images-between-nodes-10")
  void reportsMissingSource() {
    receive(image.platform());
    assertThatThrownBy(() -> get("/v2/app/blobs/" + layer)).isInstanceOf(IOException.class);
    assertThat(failures).containsOnly("gave up: no node has it");
  }

  @Test
  @Tag("images-between-nodes-26")
  void deletesFilesAfterUseAndOnRestart() throws Exception {
    ReceivedImage coming = receive(image.platform(), this::good);
    get("/v2/app/blobs/" + layer);
    coming.finish();
    now = now.plusSeconds(599);
    parts.sweep();
    assertThat(files()).isEqualTo(1);
    now = now.plusSeconds(2);
    parts.sweep();
    assertThat(files()).isZero();
    assertThat(parts.image(image.platform().digest())).isEmpty();

    receive(image.platform(), this::good);
    get("/v2/app/blobs/" + layer);
    parts = new ReceivedBlobs(directory, () -> now);
    assertThat(files()).as("after a crash").isZero();
  }

  private long files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.count();
    }
  }
}
