package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JVM options in the start scripts in {@code bin}. */
class LauncherTest {

  /** Without the right options the JVM decodes arguments by the locale, and loses characters that it lacks. */
  @ParameterizedTest
  @CsvSource({"C, C.UTF-8", "POSIX, C.UTF-8", "'', C.UTF-8", "de_DE.ISO-8859-1, de_DE.ISO-8859-1"})
  void argumentsKeepAllCharactersWithoutALocale(String given, String used) throws IOException {
    ProcessBuilder bash = new ProcessBuilder("bash", "-c", ". ./java25.sh; echo \"$LC_ALL\"")
        .directory(Checkout.file("bin").toFile());
    bash.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
    bash.environment().put("LC_ALL", given);
    assertThat(new String(bash.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)).isEqualTo(used + "\n");
  }

  @ParameterizedTest
  @CsvSource({"'', Serial", "-Xmx3071m, Serial", "-Xmx3072M, G1", "-Xmx4g, G1", "-XX:MaxHeapSize=4294967296, G1",
      "-Xmx4g -Xmx1g, Serial", "-Xmx4g -XX:+DisableExplicitGC, G1", "-XX:+UseG1GC, G1", "-Xmx4g -XX:+UseParallelGC, Parallel",
      "-XX:+UseSerialGC -Xmx4g, Serial", "-XX:-UseSerialGC -XX:+UseParallelGC, Parallel"})
  void javaUsesTheCollectorThatTheOptionsNeed(String options, String collector) throws IOException {
    ProcessBuilder bash = new ProcessBuilder("bash", "-euc",
        ". ./java25.sh; swarmd_collector \"$1\" G1; \"$0\" @swarmd.options $COLLECTOR $1 -Xlog:gc -version",
        System.getProperty("java.home") + "/bin/java", options)
        .directory(Checkout.file("bin").toFile()).redirectErrorStream(true);
    assertThat(new String(bash.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)).contains("Using " + collector);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --state-dir worker                     |         | worker
      --log-level debug --state-dir=worker   |         | worker
      -d worker                              | auto    | worker
      --config-file saved.conf               |         | worker
      --config-file=saved.conf -d manager    |         | manager
      --state-dir new --join-addr 192.0.2.1  |         | manager
      --state-dir worker                     | manager | manager
      --state-dir manager                    | worker  | worker
      --state-dir manager                    | 'worker\r' | worker
      --state-dir manager                    | tiny    | must be auto, worker, small-manager or manager, not 'tiny'
      """)
  void theStoredRoleChoosesTheProfile(String arguments, String setting, String expected, @TempDir Path root) throws IOException {
    for (String role : List.of("worker", "manager")) {
      Files.createFile(Files.createDirectories(root.resolve(role + "/certificates")).resolve("swarm-node.crt"));
    }
    Files.createDirectory(root.resolve("manager/raft"));
    Files.writeString(root.resolve("saved.conf"), "\uFEFF--state-dir \"worker\" # moved\r\n#--state-dir manager\r\n");
    ProcessBuilder bash = profileScript(root, "swarmd_profile " + arguments + "; echo $PROFILE");
    bash.environment().put("SWARMD_JAVA_PROFILE", setting == null ? "" : setting);
    assertThat(bash.start().inputReader().readLine()).endsWith(expected);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"2014000|0-3|small", "4000000|2|small", "4000000|0-1|large", "4000000|0,2|large"})
  void oneCoreOrTwoGigabytesAreSmall(int kib, String cores, String size, @TempDir Path proc) throws IOException {
    Files.writeString(proc.resolve("meminfo"), "MemTotal:  " + kib + " kB\n");
    Files.writeString(Files.createDirectory(proc.resolve("self")).resolve("status"),
        "Name: sh\nCpus_allowed_list:\t" + cores + "\n");
    assertThat(profileScript(proc, "swarmd_is_small_machine . && echo small || echo large").start().inputReader().readLine())
        .isEqualTo(size);
  }

  private static ProcessBuilder profileScript(Path directory, String commands) {
    return new ProcessBuilder("bash", "-euc", ". \"$0\"; " + commands, Checkout.file("bin/swarmd-profile.sh").toString())
        .directory(directory.toFile()).redirectErrorStream(true);
  }

  /** Java would start with the classes that the cache has of an earlier build. */
  @ParameterizedTest
  @CsvSource({"start/swarmctl.aot, swarmctl.aot", "swarmctl-1.jar, none", "lib/model.jar, none"})
  void theStartUpCacheIsUsedUntilAJarIsNewer(String newest, String cache, @TempDir Path root) throws IOException {
    Path target = root.resolve("swarmctl/target");
    for (String name : List.of("swarmctl-1.jar", "lib/model.jar", "start/swarmctl.aot")) {
      Files.createDirectories(target.resolve(name).getParent());
      Files.setLastModifiedTime(Files.createFile(target.resolve(name)), FileTime.fromMillis(name.equals(newest) ? 9000 : 1000));
    }
    ProcessBuilder bash = new ProcessBuilder("bash", "-c", ". ./java25.sh; swarmd_built swarmctl; echo \"${CACHE##*/}\"")
        .directory(Checkout.file("bin").toFile());
    bash.environment().put("root", root.toString());
    assertThat(new String(bash.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)).isEqualTo(cache + "\n");
  }
}
