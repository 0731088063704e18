package io.swarmd.images;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.io.input.NullInputStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node receives a layer in compressed blocks, and gives it to its Engine and to other nodes. */
@Timeout(TEST_SECONDS)
class CompressedBlobsTest {

  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<Long> offsets = new CopyOnWriteArrayList<>();
  private byte[] layer = halfRandom(4 * Block.SIZE + 7);
  @TempDir private Path directory;

  private static byte[] halfRandom(int size) {
    byte[] random = new byte[size / 2];
    new Random(size).nextBytes(random);
    return Arrays.copyOf(random, size);
  }

  private String digest() {
    return TestImage.digest(layer);
  }

  private byte[] from(long offset) {
    return Arrays.copyOfRange(layer, (int) offset, layer.length);
  }

  private static byte[] blocks(byte[] plain) throws IOException {
    return CompressedBlobs.compress(new ByteArrayInputStream(plain)).readAllBytes();
  }

  private static byte[] block(byte[] content) {
    return ByteBuffer.allocate(Integer.BYTES + content.length).putInt(content.length).put(content).array();
  }

  private static BlobSources.Source sending(byte[] blocks) {
    return (digest, _) -> CompressedBlobs.marked(digest, new ByteArrayInputStream(blocks));
  }

  private InputStream olderNode(String digest, long offset) {
    offsets.add(offset);
    return new ByteArrayInputStream(from(offset));
  }

  private ReceivedImage receive(BlobSources.Source... nodes) throws IOException {
    failures.clear();
    Manifest manifest = Manifest.of(Blob.digest("{}"), 2, List.of(digest()), List.of((long) layer.length));
    return new ReceivedBlobs(directory, InstantSource.system()).receive(manifest, new BlobSources() {
      @Override
      public Source current() throws IOException {
        if (failures.size() == nodes.length) {
          throw new IOException("no node has it");
        }
        return nodes[failures.size()];
      }

      @Override
      public void failed(Source source, String reason) {
        failures.add(reason);
      }
    }, (_, _) -> Optional.empty());
  }

  private static byte[] all(Optional<InputStream> opened) throws IOException {
    try (InputStream input = opened.orElseThrow()) {
      return input.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 31, Block.SIZE - 1, Block.SIZE, Block.SIZE + 1, 4 * Block.SIZE})
  void aLayerFromAnyNodeIsKeptCompressedAndReadFromAnyByte(int size) throws IOException {
    layer = halfRandom(size);
    for (BlobSources.Source node : List.<BlobSources.Source>of(sending(blocks(layer)), this::olderNode)) {
      ReceivedImage image = receive(node);
      for (int offset : List.of(0, size / 3, size / 2, size - 1, size)) {
        assertThat(all(image.open(digest(), offset))).isEqualTo(from(offset));
      }
      int lastBlock = (size - 1) / Block.SIZE * Block.SIZE;
      assertThat(all(image.openCompressed(digest(), lastBlock))).isEqualTo(blocks(from(lastBlock)));
      assertThat(directory.resolve(Blob.hex(digest())).toFile()).size().isLessThan(size / 2 + 200);
    }
  }

  @Test
  void forwardsBlocksUnchanged() throws IOException {
    layer = new byte[1000];
    assertThat(all(receive(sending(block(layer))).openCompressed(digest(), 0))).isEqualTo(block(layer));
  }

  @Test
  void olderNodeResumesAtInterruptedBlock() throws IOException {
    ReceivedImage image = receive(sending(Arrays.copyOf(blocks(layer), Block.SIZE * 3 / 2)), this::olderNode);
    assertThat(all(image.open(digest(), 0))).isEqualTo(layer);
    assertThat(offsets).containsExactly((long) Block.SIZE);
  }

  @Test
  void corruptLayerIsNeverFullyForwarded() throws IOException {
    byte[] wrong = blocks(layer);
    wrong[100]++;
    ReceivedImage image = receive(sending(wrong));
    try (InputStream next = image.openCompressed(digest(), 0).orElseThrow()) {
      assertThatIOException().isThrownBy(() -> next.readNBytes(wrong.length));
    }
  }

  @Test
  void aLayerIsReceivedOnAPlatformThread() throws IOException {
    AtomicBoolean isVirtual = new AtomicBoolean(true);
    all(receive((digest, offset) -> {
      isVirtual.set(Thread.currentThread().isVirtual());
      return olderNode(digest, offset);
    }).open(digest(), 0));
    assertThat(isVirtual).isFalse();
  }

  /** Whether a thread starves depends on the scheduler's queue that it lands in. */
  @RepeatedTest(value = 20, failureThreshold = 1)
  void compressingLetsOtherVirtualThreadsRun() throws InterruptedException {
    assertThat(CompressedBlobs.isAvailable()).isTrue();
    int threads = Runtime.getRuntime().availableProcessors() + 1;
    CountDownLatch started = new CountDownLatch(threads);
    AtomicBoolean isOver = new AtomicBoolean();
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < threads; i++) {
        var _ = executor.submit(() -> {
          InputStream endless = CompressedBlobs.compress(new NullInputStream(Long.MAX_VALUE));
          started.countDown();
          while (!isOver.get()) {
            endless.skipNBytes(1);
          }
          return true;
        });
      }
      boolean allRan = started.await(TEST_SECONDS / 2, TimeUnit.SECONDS);
      CountDownLatch late = new CountDownLatch(1);
      Thread.ofPlatform().start(() -> Thread.startVirtualThread(late::countDown));
      allRan = allRan && late.await(TEST_SECONDS / 4, TimeUnit.SECONDS);
      isOver.set(true);
      assertThat(allRan).isTrue();
    }
  }

  @Test
  void rejectsMalformedBlockAndFailsOver() throws IOException {
    ReceivedImage image = receive(sending(block(Zstd.compress(new byte[Block.SIZE + 1]))),
        sending(block(Zstd.compress(new byte[5]))), sending(block(new byte[20])), sending(block(new byte[Block.SIZE + 1])),
        sending(new byte[] {-1, -1, -1, -1}), sending(blocks(layer)));
    assertThat(all(image.open(digest(), 0))).isEqualTo(layer);
    assertThat(failures).containsExactly("a block cannot be decompressed: Destination buffer is too small",
        "a block has 5 bytes instead of 262144", "a block cannot be decompressed: Unknown frame descriptor",
        "a block of 262144 bytes cannot take 262145", "a block of 262144 bytes cannot take -1");
  }
}
