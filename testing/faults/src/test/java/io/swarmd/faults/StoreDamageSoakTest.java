package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.fault.Fault;
import io.swarmd.faults.fault.StoreFaults;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Every damage to every kind of file, while clients write through all three managers. */
@Tag("soak")
class StoreDamageSoakTest {
  static final List<Fault> FAULTS =
      Stream.concat(StoreFaults.matrix(true).stream(), StoreFaults.matrix(false).stream())
          .filter(fault -> Pattern.compile(System.getProperty("faults.only", "")).matcher(fault.name()).find()).toList();

  private static FaultRun run;

  @BeforeAll
  static void start() throws IOException {
    run = FaultRun.start("damage", 3, Long.getLong("faults.seed"), false);
  }

  @AfterAll
  static void stop() {
    run.close();
  }

  @ParameterizedTest
  @FieldSource("FAULTS")
  void nobodyHasToActAndNothingIsLost(Fault fault) {
    run.inject(fault);

    assertThat(run.check().copies()).hasSize(3);
  }
}
