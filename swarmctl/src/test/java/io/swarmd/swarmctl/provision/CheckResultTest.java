package io.swarmd.swarmctl.provision;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.address.IpAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CheckResultTest {

  private static Replies failed(String output) {
    return new Replies(Map.of("failed", List.of(""), "line", output.lines().toList()));
  }

  @Test
  void problemsAreShownWithTheirFix() {
    CheckResult json = CheckResult.of(failed("""
        {"level":"OK","subject":"Engine","text":"Docker","fix":"","peer":""}
        {"level":"WARN","subject":"nodes","text":"overlay traffic does not get to 1.0.0.31 and back","fix":"a","peer":"1.0.0.31"}
        {"level":"FAIL","subject":"disk","text":"full","fix":"b","peer":""}
        Error: 1 check failed"""));
    String text = """
        WARN  nodes      overlay traffic does not get to 1.0.0.31 and back
                         Fix: a
        FAIL  disk       full
                         Fix: b
        """;

    assertThat(json.lines()).isEqualTo(text.lines().toList());
    assertThat(json.cannotReach(IpAddress.parse("1.0.0.31").orElseThrow())).isTrue();
    assertThat(json.cannotReach(IpAddress.parse("1.0.0.3").orElseThrow())).isFalse();
    assertThat(json.lacksEngine()).isFalse();
  }

  @Test
  void aCrashIsShown() {
    assertThat(CheckResult.of(failed("Error: unknown flag")).lines()).containsExactly("Error: unknown flag");
  }
}
