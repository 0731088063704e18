package io.swarmd.swarmd.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmd.machine.StartUpMemory.Mapping;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StartUpMemoryTest {

  private static final int SIZE = 1 << 20;

  @TempDir private Path directory;

  private static long residentKib(Path file) throws IOException {
    List<String> lines = Files.readAllLines(Path.of("/proc/self/smaps"));
    int head = lines.indexOf(lines.stream().filter(line -> line.endsWith(file.toString())).findFirst().orElseThrow());
    String resident = lines.subList(head, lines.size()).stream().filter(line -> line.startsWith("Rss:")).findFirst()
        .orElseThrow();
    return Long.parseLong(resident.replaceAll("\\D", ""));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void filePagesAreDroppedAndReloaded() throws IOException {
    byte[] content = new byte[SIZE];
    content[SIZE - 1] = 7;
    Path file = Files.write(directory.resolve("mapped"), content);
    try (FileChannel channel = FileChannel.open(file)) {
      MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, SIZE).load();
      assertThat(residentKib(file)).isEqualTo(SIZE / 1024);
      StartUpMemory.release();
      assertThat(residentKib(file)).isZero();
      assertThat(mapped).isEqualTo(ByteBuffer.wrap(content));
    }
  }

  @Test
  void onlyCleanFilePagesAreDropped() {
    List<Mapping> all = Mapping.of(List.of(
        "802abd000-805b4f000 r--p 02abc000 fe:00 1234 /usr/lib/swarmd/start/swarmd.aot", "Rss: 48000 kB",
        "Anonymous:             0 kB", "VmFlags: rd mr mw me",
        "7fb7d5e00000-7fb7d60e3000 r--p 00000000 fe:00 99 /lib/a library.so", "Anonymous:            12 kB",
        "7fb7d60e3000-7fb7d7166000 rw-p 00000000 fe:00 99 /lib/a library.so", "Anonymous:             0 kB",
        "7fb7d8000000-7fb7d8021000 r--p 00000000 00:00 0 ", "Anonymous:             0 kB",
        "ffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0   [vsyscall]", "Anonymous:             0 kB"));
    assertThat(all).hasSize(5);
    assertThat(all.get(1).file()).isEqualTo("/lib/a library.so");
    assertThat(all.stream().filter(Mapping::isCleanReadOnly)).singleElement()
        .isEqualTo(new Mapping(0x802abd000L, 0x805b4f000L, "r--p", "/usr/lib/swarmd/start/swarmd.aot", 0))
        .satisfies(cache -> assertThat(cache.length()).isEqualTo(0x3092000));
  }
}
