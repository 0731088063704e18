package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.project.Networking.Port;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.compose.project.Storage.Mount;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How Compose interprets input that other parsers read differently. */
@Tag("compose-files-5")
class PairsTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "${E:-x} ${E-x} ${U-x}   | x  x",
      "${S:+x} ${E:+x} ${E+x}  | x  x",
      "${U:-${E:-c}}d          | cd",
      "${U:-{\"x\":1}}         | {\"x\":1}",
      "${U:-a:-b}              | a:-b",
      "$$S $S-b $1 a$          | $S s-b $1 a$"})
  void variablesInTexts(String written, String value) {
    assertThat(withVariables("environment: {A: '" + written + "'}").environment())
        .containsEntry("A", value);
  }

  private static UserFiles withVariables(String attributes) {
    return UserFiles.withService(attributes).variable("S", "s").variable("E", "");
  }

  @Test
  void invalidVariables() {
    assertThat(withVariables("environment: {A: '${}'}").error())
        .startsWith("compose.yaml:4: services.a.environment.A cannot be interpolated: ${} in \"${}\" is not a valid variable");
    assertThat(withVariables("environment: {A: '${U:?why}'}").error())
        .isEqualTo(
            "compose.yaml:4: services.a.environment.A cannot be interpolated: required variable U is missing a value: why");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "yes       | yes",
      "0777      | 511",
      "1.10      | 1.1",
      "1_000     | 1000",
      "1000000.0 | 1e+06",
      "22:22     | 22:22"})
  void unquotedTexts(String written, String value) {
    assertThat(UserFiles.withService("environment: {A: " + written + "}").environment())
        .containsEntry("A", value);
  }

  @Test
  void datesAreRejected() {
    assertThat(UserFiles.withService("environment:\n  A: 2024-01-02").error())
        .isEqualTo("compose.yaml:5: services.a.environment.A is a date in YAML: write \"2024-01-02\" in quotes");
  }

  @Test
  void aVariableWithoutValueIsThatOfTheShell() {
    UserFiles files = UserFiles.withService("environment:\n  A:");
    assertThat(files.environment()).containsEntry("A", null);
    assertThat(files.variable("A", "b").environment()).containsEntry("A", "b");
  }

  @Test
  void nonStringKeys() {
    assertThat(UserFiles.withService("environment:\n  TRUE: 1").error())
        .isEqualTo("compose.yaml:5: services.a.environment has the name true, which is not a string: write it in quotes");
  }

  @Test
  void yesIsTrueWithAWarning() {
    UserFiles files = UserFiles.withService("tty: yes");
    assertThat(files.service().container().tty()).isTrue();
    assertThat(files.warnings()).containsExactly("compose.yaml:4: services.a.tty is \"yes\", which is text in YAML: write true");
  }

  @Test
  void duplicateKeys() {
    assertThat(UserFiles.withService("tty: true\ntty: false").error())
        .isEqualTo("compose.yaml:5: services.a.tty is also defined in line 4: remove one of them");
  }

  @Test
  void numbersAreNotStrings() {
    assertThat(UserFiles.withService("hostname: 1").error())
        .isEqualTo("compose.yaml:4: services.a.hostname must be a string: write \"1\" in quotes");
  }

  @Test
  void timesAndSizes() {
    assertThat(UserFiles.withService("stop_grace_period: \"90\"").error())
        .isEqualTo("compose.yaml:4: services.a.stop_grace_period lacks a unit: write 90s for seconds");
    assertThat(UserFiles.withService("healthcheck: {start_period: 1d2h}").service().container().healthcheck().orElseThrow()
        .startPeriod()).contains(Duration.ofHours(26));
    assertThat(UserFiles.withService("mem_limit: 1.5gb").service().resources().memory()).contains(1610612736L);
  }

  @ParameterizedTest
  @CsvSource({"0440, 0440", "'\"0440\"', 0440", "440, 0670"})
  void permissions(String written, String octal) {
    Service service = UserFiles.with("""
        services:
          a:
            image: x
            configs: [{source: c, mode: %s}]
        configs: {c: {content: x}}
        """.formatted(written)).service();
    assertThat(service.storage().configs().getFirst().mode()).contains(Integer.parseInt(octal, 8));
  }

  private static List<Port> ports(String written) {
    return UserFiles.withService("ports: " + written).service().networking().ports();
  }

  @Test
  void publishedPorts() {
    assertThat(ports("[8000-8002:80-82]")).extracting(Port::target).containsExactly(80, 81, 82);
    assertThat(ports("[8000-8002:80-82]")).extracting(port -> port.published().orElseThrow())
        .containsExactly("8000", "8001", "8002");
    assertThat(ports("[9000-9005:99]")).singleElement().satisfies(port -> assertThat(port.published()).contains("9000-9005"));
    assertThat(ports("['127.0.0.1::81']")).containsExactly(
        new Port(81, Optional.empty(), "tcp", "ingress", Optional.of("127.0.0.1"), Optional.empty(), Optional.empty()));
    assertThat(ports("['80:80', '80:80/tcp']")).hasSize(1);
  }

  private static Mount mount(String written) {
    return UserFiles.withService("volumes: ['" + written + "']").file("compose.override.yaml", "volumes: {data: }").service()
        .storage().volumes().getFirst();
  }

  @Test
  void mounts() {
    assertThat(mount("data:/v/").source()).contains("data");
    assertThat(mount("data:/v/").target()).isEqualTo("/v");
    assertThat(mount("d:/w").source()).isEmpty();
    assertThat(mount("d:/w").target()).isEqualTo("d:/w");
    assertThat(UserFiles.withService("volumes: ['sub/dir:/x']").error()).isEqualTo("compose.yaml:4: services.a.volumes refers to "
        + "sub/dir, which is not declared: add \"sub/dir:\" below volumes: at the top level");
  }

  @Test
  void commands() {
    assertThat(UserFiles.withService("command: sh -c 'echo \"a b\"'").service().container().command())
        .contains(List.of("sh", "-c", "echo \"a b\""));
    assertThat(UserFiles.withService("command: \"\"").service().container().command()).contains(List.of());
  }

  @Test
  void hostsInTheirOrder() {
    assertThat(UserFiles.withService("extra_hosts: [z=1.1.1.1, 'a:2.2.2.2']").service().networking().extraHosts())
        .containsExactly("z=1.1.1.1", "a=2.2.2.2");
    assertThat(UserFiles.withService("extra_hosts: ['b=[::1]']").service().networking().extraHosts()).containsExactly("b=::1");
  }

  private static UserFiles withEnvFile(String lines) {
    return UserFiles.withService("env_file: e.env").file("e.env", lines).variable("S", "s");
  }

  @Test
  void envFileSyntax() {
    assertThat(withEnvFile("A=\"d $S\"\nB='$S'\n").environment()).isEqualTo(Map.of("A", "d s", "B", "$S"));
    assertThat(withEnvFile("A=a#b\nB=a #b\n").environment()).isEqualTo(Map.of("A", "a#b", "B", "a"));
    assertThat(withEnvFile("A B=1\n").error())
        .isEqualTo("e.env:1: the name 'A B' contains a space: write NAME=value, with one variable per line");
  }

  @Test
  void theFirstOfMergedMapsWins() {
    Service service = UserFiles.with("""
        x-e: &e {hostname: e}
        x-f: &f {hostname: f, user: f}
        services:
          a:
            <<: [*e, *f]
            image: x
        """).service();
    assertThat(service.container().hostname()).contains("e");
    assertThat(service.container().user()).contains("f");
  }

  private static Project merged(String first, String second) {
    String rest = "  b: {image: x}\n  c: {image: x}\n";
    return UserFiles.with("services:\n  a: {image: x, " + first + "}\n" + rest)
        .file("compose.override.yaml", "services:\n  a: {" + second + "}\n").read();
  }

  @Test
  void severalFiles() {
    assertThat(merged("labels: [x=1]", "labels: {x: 2}").services().get("a").container().labels()).isEqualTo(Map.of("x", "2"));
    assertThat(merged("ports: ['80:80']", "ports: ['81:80']").services().get("a").networking().ports()).hasSize(2);
    assertThat(merged("depends_on: [b]", "depends_on: {c: {condition: service_started}}").services().get("a").dependsOn())
        .containsOnlyKeys("b", "c");
  }

  @Test
  @Tag("compose-files-45")
  void servicesThatWaitForEachOther() {
    assertThat(UserFiles.with("""
        services:
          a: {image: x, depends_on: [b]}
          b: {image: x, depends_on: [a]}
        """).error()).isEqualTo("compose.yaml:2: services.a.depends_on forms a dependency cycle: a -> b -> a");
  }
}
