package io.swarmd.embed;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closed swarms leak no resources. */
@Isolated("looks at the threads and files of the whole process")
@Tag("longer")
class LeftoversTest {

  /**
   * Resources that are created on first use and then kept: threads and the time zone by Java, some timers by Ratis, its version
   * by Jetty, and a thread by the test library.
   */
  private static final Pattern KEPT = Pattern.compile("thread (ForkJoinPool|VirtualThread|CompletableFuture"
      + "|process reaper|Common-Cleaner|timer\\d$|awaitility).*|property (jetty.git.hash|user.timezone)");

  @TempDir Path directory;

  /** Threads, temporary files, JMX beans and system properties. */
  private static Set<String> currentResources() throws IOException {
    Set<String> present = new TreeSet<>();
    Thread.getAllStackTraces().keySet().forEach(thread -> present.add("thread " + thread.getName()));
    try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      // Other test processes use the directory too, and their pid may begin with this one.
      String own = "swarm-" + ProcessHandle.current().pid() + "-";
      files.filter(file -> file.getFileName().toString().startsWith(own)).map(Path::toString).forEach(present::add);
    }
    ManagementFactory.getPlatformMBeanServer().queryNames(null, null).forEach(bean -> present.add("bean " + bean));
    System.getProperties().stringPropertyNames().forEach(name -> present.add("property " + name));
    present.removeIf(KEPT.asMatchPredicate());
    return present;
  }

  @Test
  void rejectedDirectoryLeaksNothing() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    Set<String> before = currentResources();
    assertThatThrownBy(Swarm.builder().directory(file)::start).isInstanceOf(IllegalArgumentException.class);
    assertThat(currentResources()).filteredOn(name -> name.startsWith("/")).isSubsetOf(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closedSwarmLeaksNothing(boolean onDisk) throws Exception {
    Set<String> before = currentResources();
    SwarmBuilder builder = Swarm.builder().workers(1);
    try (Swarm swarm = onDisk ? builder.directory(directory).start() : builder.start()) {
      new Services(swarm, "report").create(2);
      assertThat(currentResources()).anyMatch(name -> name.startsWith("thread ") && !before.contains(name))
          .anyMatch(name -> name.startsWith("/") && !before.contains(name));
    }
    await().untilAsserted(() -> {
      Set<String> left = currentResources();
      left.removeAll(before);
      assertThat(left).isEmpty();
    });
  }
}
