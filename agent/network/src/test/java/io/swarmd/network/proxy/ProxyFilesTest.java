package io.swarmd.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProxyFilesTest {

  /** An update of the task cancels its step and repeats it, while the first write is still running. */
  @RepeatedTest(10)
  void concurrentWritesLeaveEveryFileWhole(@TempDir Path directory) throws Exception {
    ProxyFiles files = new ProxyFiles(directory.resolve("proxy"));
    Callable<String> write = () -> {
      files.write();
      return Files.readString(files.settings());
    };
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<String>> writes = threads.invokeAll(Collections.nCopies(4, write));
      assertThat(files.defaultCertificate()).content().startsWith("-----BEGIN").contains("CERTIFICATE", "PRIVATE KEY");
      String complete = write.call();
      assertThat(files.areFromAnotherRelease()).isFalse();
      for (Future<String> settings : writes) {
        assertThat(settings.get()).isEqualTo(complete);
      }
    }
  }

  @Test
  @Needs("haproxy")
  void aFailedStartSaysWhy(@TempDir Path directory) throws Exception {
    ProxyFiles files = new ProxyFiles(directory);
    Files.writeString(files.settings(), "global\n  misspelled\n");
    Process proxy = new ProcessBuilder(files.command()).start();
    assertThat(proxy.getErrorStream()).asString(StandardCharsets.UTF_8).contains("unknown keyword 'misspelled'");
    assertThat(proxy.waitFor()).isOne();
  }
}
