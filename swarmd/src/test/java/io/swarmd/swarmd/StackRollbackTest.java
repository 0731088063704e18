package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rollbacks of stacks and their services with a real manager. */
@Tag("longer")
@Timeout(120)
class StackRollbackTest extends StackCommandsOnManager {

  @Test
  void rollbackRestoresContentOfItsVersion() throws IOException {
    String file = """
        services: {web: {image: img, configs: [site], secrets: [pw], volumes: ['./mounted:/mounted:ro']}}
        configs: {site: {file: ./site}}
        secrets: {pw: {file: ./pw}}
        """;
    for (int version = 1; version <= 4; version++) {
      write("site", "listen 80\nsite " + version + "\n");
      write("mounted", "mounted " + version);
      write("pw", "pw " + version);
      deploy("back", file);
    }
    assertThat(swarmctl("service", "diff", "back_web", "1", "4")).containsPattern("config back_site line 2 +site 1 +site 4\n")
        .doesNotContain("listen");

    assertThat(swarmctl("service", "rollback", "--to", "1", "back_web"))
        .contains("Warning: secret back_pw keeps its current data").doesNotContain("config");
    assertThat(configs("back_web")).containsExactly("listen 80\nsite 1\n", "mounted 1");
    deploy("back", file);
    assertThat(configs("back_web")).containsExactly("listen 80\nsite 4\n", "mounted 4");
    assertThat(deploy("back", "services: {web: {image: img}}")).as("its versions need them").doesNotContain("Removing");
  }

  @Test
  void deployAndRollbackWaitForTheirResult() throws IOException {
    for (String version : List.of("1", "2")) {
      Path file = write("compose.yaml", "services: {web: {image: img, environment: {V: " + version + "}}}");
      assertThat(swarmctl("stack", "deploy", "-c", file.toString(), "waits")).contains("verify: service waits_web converged");
    }
    assertThat(swarmctl("stack", "rollback", "waits")).contains("verify: service waits_web converged");
  }

  private String secretId(String service) {
    return service(service).getSpec().getTask().getContainer().getSecrets(0).getSecretId();
  }

  @Test
  void rollbacksKeepARotatedPasswordAndGoFurtherBack() throws IOException {
    for (int version = 1; version <= 3; version++) {
      write("pw", "pw " + version);
      deploy("rotated", """
          services: {web: {image: img, secrets: [pw], environment: {V: %d}, deploy: {replicas: 0}}}
          secrets: {pw: {file: ./pw}}
          """.formatted(version), "--wait");
    }
    String rotated = secretId("rotated_web");

    for (int version : List.of(2, 1)) {
      assertThat(swarmctl("stack", "rollback", "rotated")).doesNotContain("Error")
          .contains("to revision " + version, "secret rotated_pw keeps its current data");
      assertThat(service("rotated_web").getSpec().getTask().getContainer().getEnvList()).containsExactly("V=" + version);
      assertThat(secretId("rotated_web")).isEqualTo(rotated);
    }
    assertThat(swarmctl("stack", "rollback", "rotated")).contains("no earlier good revision");
  }

  @Test
  void filesStayAsLongAsARevisionNeedsThem() throws IOException {
    String other = "services: {other%d: {image: img, deploy: {replicas: 0}}}";
    for (String content : List.of("one", "two")) {
      write("mounted", content);
      deploy("kept", "services: {web: {image: img, volumes: ['./mounted:/mounted:ro'], deploy: {replicas: 0}}}", "--wait");
    }
    assertThat(deploy("kept", other.formatted(0), "--prune", "--wait")).contains("Removing service").doesNotContain("config");
    assertThat(swarmctl("stack", "diff", "kept", "1", "2")).containsPattern("kept_web .* line 1 +one +two");

    assertThat(swarmctl("stack", "rollback", "--wait", "--to", "1", "kept")).contains("Creating service kept_web");
    assertThat(configs("kept_web")).containsExactly("one");

    for (int version = 1; version <= 5; version++) {
      assertThat(deploy("kept", other.formatted(version), "--prune", "--wait")).doesNotContain("config");
    }
    assertThat(deploy("kept", other.formatted(5), "--dry-run")).contains("Would remove config kept_");
    assertThat(deploy("kept", other.formatted(5))).contains("Removing config kept_mount.mounted.");
  }
}
