package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.project.Project;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Docker Compose reads the samples as we do. Written with its versions 2.40 and 5.5. */
@Needs("docker-compose")
class DockerComposeTest {

  /** Has attributes that this version does not know. */
  private static final String NEWER = "newer";

  static List<Sample> samples() throws IOException {
    return Sample.all().stream().filter(sample -> !sample.toString().equals(NEWER)).toList();
  }

  private static String config(Sample sample) throws IOException, InterruptedException {
    ProcessBuilder command = new ProcessBuilder("docker-compose", "config").directory(sample.directory().toFile())
        .redirectError(ProcessBuilder.Redirect.DISCARD);
    command.environment().clear();
    command.environment().putAll(Sample.VARIABLES);
    command.environment().put("PATH", System.getenv("PATH"));
    Process process = command.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    // Compose lists the label file in addition to the labels read from it.
    return output.replaceAll("(?m)^ +label_file:\\n +- .*\\n", "");
  }

  @ParameterizedTest
  @MethodSource("samples")
  void outputMatchesCompose(Sample sample) throws Exception {
    assertThat(comparable(sample.read().toYaml())).isEqualTo(comparable(config(sample)));
  }

  @ParameterizedTest
  @MethodSource("samples")
  @Tag("compose-files-7")
  void composeOutputParsesToSameProject(Sample sample) throws Exception {
    Project project = sample.read();
    Project written = UserFiles.with(config(sample)).variable("TOKEN", "abc").read(request -> request.withProfiles("*"));
    assertThat(comparable(written.toYaml())).isEqualTo(comparable(project.toYaml()));
  }

  /** Removes known differences. */
  private static Object comparable(String yaml) {
    Map<String, Object> project = map(mutableCopy(Sample.plain(yaml)));
    Map<String, Object> services = map(project.get("services"));
    services.values().forEach(service -> comparableService(map(service)));
    // Compose omits objects that no service uses.
    for (String kind : Set.of("networks", "volumes", "configs", "secrets", "models")) {
      map(project.get(kind)).keySet()
          .retainAll(services.values().stream().flatMap(service -> names(map(service).get(kind))).toList());
      if (map(project.get(kind)).isEmpty()) {
        project.remove(kind);
      }
    }
    return project;
  }

  private static void comparableService(Map<String, Object> service) {
    // An active service needs no profile. Paths of keys are written so that they cannot be read again.
    service.remove("profiles");
    map(service.get("build")).remove("ssh");
    for (Object mount : service.get("volumes") instanceof List<?> mounts ? mounts : List.of()) {
      // Until 2026 Compose created no directories by default, and it omits that setting.
      map(map(mount).get("bind")).remove("create_host_path");
    }
  }

  private static Stream<String> names(Object used) {
    return switch (used) {
      case Map<?, ?> byName -> byName.keySet().stream().map(String::valueOf);
      case List<?> list -> list.stream().map(item -> String.valueOf(map(item).get("source")));
      case null, default -> Stream.of();
    };
  }

  @SuppressWarnings("unchecked")
  private static Map<String, Object> map(Object value) {
    return value instanceof Map ? (Map<String, Object>) value : new LinkedHashMap<>();
  }

  private static Object mutableCopy(Object value) {
    return switch (value) {
      case Map<?, ?> map -> {
        Map<Object, Object> copy = new LinkedHashMap<>();
        map.forEach((name, inner) -> copy.put(name, mutableCopy(inner)));
        yield copy;
      }
      case List<?> list -> {
        List<Object> copy = new ArrayList<>();
        list.forEach(item -> copy.add(mutableCopy(item)));
        yield copy;
      }
      case null, default -> value;
    };
  }
}
