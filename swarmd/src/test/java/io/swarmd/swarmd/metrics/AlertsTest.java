package io.swarmd.swarmd.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The example rules for Prometheus and Grafana, evaluated on our metrics. */
class AlertsTest {

  private static final Path EXAMPLES = Checkout.file("docs/examples/monitoring");

  @Test
  @Needs("promtool")
  void alertsNameTheServiceOrTheNode(@TempDir Path directory) throws Exception {
    Files.copy(EXAMPLES.resolve("alerts.yml"), directory.resolve("alerts.yml"));
    Path test = Files.copy(Path.of("src/test/resources/monitoring/alerts-test.yml"), directory.resolve("alerts-test.yml"));
    Process promtool = new ProcessBuilder("promtool", "test", "rules", test.toString()).redirectErrorStream(true).start();
    String said = new String(promtool.getInputStream().readAllBytes());
    assertThat(promtool.waitFor()).as(said).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "dashboard.json"})
  void everyReferencedMetricIsServed(String file) throws IOException {
    List<String> used = Pattern.compile("\\b(swarm|container(?!_label))_[a-z_]+")
        .matcher(Files.readString(EXAMPLES.resolve(file))).results()
        .map(MatchResult::group).map(name -> name.replaceFirst("_(bucket|count|sum)$", "")).distinct().toList();
    assertThat(used).isNotEmpty().allSatisfy(name -> assertThat(MetricNames.help(name)).isNotEmpty());
  }
}
