package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A failed training does not fail the build, so it must fail here. */
@Needs({"ip", "nft"})
class StartUpCachesTest {

  @Test
  void trainingWasComplete() {
    assertThat(Checkout.file("swarmd/target/start/notices.log")).content().isEmpty();
  }

  /** With {@code AOTMode=on}, Java exits if it cannot use the cache. */
  @ParameterizedTest
  @CsvSource({"worker, swarmd-worker.aot", "small-manager, swarmd.aot", "manager, swarmd.aot"})
  void eachProfileStartsFromItsCache(String profile, String cache) throws IOException {
    List<String> command =
        new ArrayList<>(new BuiltProgram("swarmd").with("-XX:AOTMode=on -XX:+PrintCommandLineFlags").command());
    command.add("--version");
    ProcessBuilder program = new ProcessBuilder(command).redirectErrorStream(true);
    program.environment().put("SWARMD_JAVA_PROFILE", profile);

    assertThat(new String(program.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("/" + cache, "swarmd github.com/moby/swarmkit");
  }
}
