package io.swarmd.swarmctl.stack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.swarmd.api.ServiceSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstHealthCheckTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      true  | image: 'postgres' healthcheck { test: ['CMD', 'pg_isready'] } |
      true  | image: 'gitlab' |
      true  | image: 'host:latest' healthcheck { test: ['CMD', 'true'] } |
      false | image: 'host:latest' |
      false | image: 'postgres' healthcheck { test: 'NONE' } |
      true  | image: 'postgres' healthcheck { start_period { seconds: 30 } } |
      false | image: 'web' | update { failure_action: ROLLBACK }
      false | image: 'web' | annotations { labels { key: 'swarmd.canary' value: '1' } }
      false | image: 'web' | annotations { labels { key: 'swarmd.wait-for-health' value: 'false' } }
      """)
  void tasksAreWaitedForUnlessTheFileSaysOtherwise(boolean waited, String container, String rest) throws Exception {
    String spec = "task { container { " + container + " } } " + (rest == null ? "" : rest);

    assertThat(FirstHealthCheck.isWaitedFor(TextFormat.parse(spec, ServiceSpec.class))).isEqualTo(waited);
  }
}
