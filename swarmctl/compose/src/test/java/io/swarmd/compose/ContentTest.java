package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.compose.project.Project;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The data of configs and secrets, and env files. */
class ContentTest {

  private static String text(Project project, String kind, String key, UserFiles files) {
    return new String(project.content(kind, key, files), StandardCharsets.UTF_8);
  }

  @Test
  void dataOfFilesVariablesAndTheFileItself() {
    UserFiles files = UserFiles.with("""
        services: {}
        configs: {file: {file: ./a.conf}, variable: {environment: X}, content: {content: "x = ${X}\\n"}}
        secrets: {file: {file: a.conf}, variable: {environment: X}}
        """).file("a.conf", "$X stays\r\n").variable("X", "value");
    Project project = files.read();
    assertThat(text(project, "configs", "file", files)).isEqualTo("$X stays\r\n");
    assertThat(text(project, "configs", "variable", files)).isEqualTo("value");
    assertThat(text(project, "configs", "content", files)).isEqualTo("x = value\n");
    assertThat(text(project, "secrets", "file", files)).isEqualTo("$X stays\r\n");
    assertThat(text(project, "secrets", "variable", files)).isEqualTo("value");
  }

  @Test
  @Tag("compose-files-17")
  void aSecretOfAVariableThatIsNotSet() {
    UserFiles files = UserFiles.with("services: {}\nsecrets:\n  password:\n    environment: DB_PASSWORD");
    Project project = files.read();
    assertThatThrownBy(() -> project.content("secrets", "password", files))
        .hasMessage("compose.yaml:4: secrets.password.environment "
        + "needs the variable DB_PASSWORD, which is not set: set it, or add it to .env");
    assertThat(files.file(".env", "DB_PASSWORD=").read().content("secrets", "password", files)).isEmpty();
  }

  @Test
  void filesThatAreMissing() {
    UserFiles files = UserFiles.with("services: {}\nconfigs:\n  c: {file: c.conf}\nsecrets:\n  s: {driver: vault}");
    Project project = files.read();
    assertThatThrownBy(() -> project.content("configs", "c", files))
        .hasMessage("compose.yaml:3: configs.c.file cannot be read: there is no readable file /shop/c.conf");
    assertThatThrownBy(() -> project.content("secrets", "s", files))
        .hasMessage("compose.yaml:5: secrets.s has no data here: its driver has it");
  }

  @Test
  void secretsAreNotPrinted() {
    Project project = UserFiles.with("services: {}\nsecrets: {s: {environment: X}}").variable("X", "hidden").read();
    assertThat(project.toYaml()).doesNotContain("hidden");
    assertThat(project.toString()).doesNotContain("hidden");
  }

  @Test
  @Tag("compose-files-15")
  void envFileMayBeOptional() {
    assertThat(UserFiles.withService("env_file: [{path: no.env, required: false}]").environment())
        .isEmpty();
    assertThat(UserFiles.withService("env_file: no.env").error()).isEqualTo("compose.yaml:4: services.a.env_file names no.env, "
        + "and there is no such file: create it, or write {path: no.env, required: false}");
  }

  @Test
  void variablePrecedence() {
    UserFiles files = UserFiles.withService("""
        env_file: [one.env, two.env]
        environment: {A: own, S: , T: }
        """)
        .file("one.env", "A=1\nB=1\nC=1\nS=1\nT=1")
        .file("two.env", "B=2\nD=$A-$B-$C-$S")
        .variable("S", "shell").file(".env", "C=dotenv");
    assertThat(files.environment()).containsEntry("A", "own").containsEntry("B", "2")
        .containsEntry("C", "1")
        .containsEntry("S", "shell").containsEntry("D", "own-2-dotenv-shell").containsEntry("T", null);
  }

  @Test
  void labelFiles() {
    assertThat(UserFiles.withService("label_file: [one, two]\nlabels: {a: own}").file("one", "a=1\nb=1\nc=1").file("two", "b=2$c")
        .service().container().labels()).containsEntry("a", "own").containsEntry("b", "21").containsEntry("c", "1").hasSize(3);
  }
}
