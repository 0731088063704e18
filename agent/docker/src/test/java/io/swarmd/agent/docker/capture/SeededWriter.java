package io.swarmd.agent.docker.capture;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;

/** Changes a few large files in every way that a database may. For one thread at a time. */
final class SeededWriter implements AutoCloseable {

  static final List<String> FILES = List.of("mapped", "first", "second");

  private static final int BLOCK = 4096;
  private static final int BLOCKS = 768;

  private final Path directory;
  private final Random random;
  private final Arena arena = Arena.ofShared();
  /** It stays mapped, so its pages are often dirty already. */
  private final MemorySegment mapped;

  SeededWriter(Path directory, long seed) throws IOException {
    this.directory = directory;
    this.random = new Random(seed);
    for (String file : FILES) {
      Files.write(directory.resolve(file), noise(BLOCKS * BLOCK));
    }
    try (FileChannel file = FileChannel.open(directory.resolve("mapped"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      mapped = file.map(FileChannel.MapMode.READ_WRITE, 0, (long) BLOCKS * BLOCK, arena);
    }
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Changes no size and no layout. */
  void overwrite() throws IOException {
    write("first", random.nextInt(BLOCKS / 2 * BLOCK), 1 + random.nextInt(3 * BLOCK));
  }

  private void write(String name, long offset, int length) throws IOException {
    try (FileChannel file = FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(noise(length)), offset);
      if (random.nextBoolean()) {
        file.force(false);
      }
    }
  }

  void change() throws IOException {
    String file = random.nextBoolean() ? "first" : "second";
    int block = random.nextInt(BLOCKS / 2);
    String range = " -o " + block * BLOCK + " -l " + (1 + random.nextInt(8)) * BLOCK + " " + file;
    switch (random.nextInt(32)) {
      case 0 -> run("mv first swapped; mv second first; mv swapped second");
      case 1 -> run("truncate -s " + (BLOCKS * BLOCK * 3 / 4 + random.nextInt(BLOCK * 64)) + " " + file);
      case 2 -> run("fallocate --punch-hole" + range);
      case 3 -> run("fallocate --zero-range" + range);
      case 4 -> run("fallocate --collapse-range" + range + "; truncate -s " + BLOCKS * BLOCK + " " + file);
      case 5 -> run("fallocate --insert-range" + range + "; truncate -s " + BLOCKS * BLOCK + " " + file);
      case 6 -> run("cp " + file + " replaced; mv replaced " + file);
      case 7, 8, 9 -> run("dd if=mapped of=%s bs=4096 skip=%d seek=%d count=3 oflag=direct conv=notrunc"
          .formatted(file, random.nextInt(BLOCKS / 2), block));
      case 10 ->
          run(("fio --name=w --filename=%s --ioengine=libaio --direct=1 --iodepth=8 --rw=randwrite --size=1m --io_size=64k "
          + "--refill_buffers --randseed=%d").formatted(file, block));
      case 11, 12 -> write(file, Files.size(directory.resolve(file)) + random.nextInt(2 * BLOCK), 1 + random.nextInt(BLOCK));
      case 13, 14, 15, 16, 17, 18, 19, 20 ->
          mapped.set(ValueLayout.JAVA_LONG_UNALIGNED, random.nextInt(16 * BLOCK) * 40L, random.nextLong());
      default -> write(file, block * BLOCK + random.nextInt(BLOCK), 1 + random.nextInt(3 * BLOCK));
    }
  }

  private void run(String script) throws IOException {
    Trees.shell(directory, script);
  }

  @Override
  public void close() {
    arena.close();
  }
}
