package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The programs' options must leave a carrier for the owner of a lock that pinned virtual threads wait for. */
class CarrierThreadsTest {

  @ParameterizedTest
  @ValueSource(strings = {"bin/swarmd.options", "bin/swarmctl.options"})
  void pinnedThreadsDoNotStopTheOthersOnOneCore(String options) throws IOException, InterruptedException {
    Process program = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "@" + Checkout.file(options), "-XX:ActiveProcessorCount=1", "-cp", Checkout.file("swarmd/target/test-classes").toString(),
        Program.class.getName()).start();
    try {
      assertThat(program.waitFor(30, TimeUnit.SECONDS)).as("the program ends").isTrue();
      assertThat(program.exitValue()).isZero();
    } finally {
      program.destroyForcibly();
    }
  }

  static final class Program {

    static final CompletableFuture<Boolean> PINNED = new CompletableFuture<>();
    static final Object LOCK = new Object();

    private Program() {}

    public static void main(String[] arguments) throws InterruptedException {
      Thread.startVirtualThread(() -> {
        synchronized (LOCK) {
          Thread.startVirtualThread(() -> System.out.println(Initializer.HAS_LOCKED));
          PINNED.join();
        }
      }).join();
    }
  }

  /** Initializing a class pins a virtual thread, as loading one does. */
  static final class Initializer {

    static final boolean HAS_LOCKED = lock();

    private Initializer() {}

    private static boolean lock() {
      Program.PINNED.complete(true);
      synchronized (Program.LOCK) {
        return Thread.holdsLock(Program.LOCK);
      }
    }
  }
}
