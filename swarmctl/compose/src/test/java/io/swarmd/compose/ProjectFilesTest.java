package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.compose.problem.ComposeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which files, variables, profiles and name a project has. */
class ProjectFilesTest {

  private static UserFiles files(String... names) {
    UserFiles files = new UserFiles();
    for (String name : names) {
      files.file(name, "services: {" + name.replaceAll("[/.-]", "_") + ": {image: 'x$V'}}");
    }
    return files;
  }

  @Test
  void defaultFileNamesInOrder() {
    String[] names = {"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};
    for (int i = 0; i < names.length; i++) {
      assertThat(files(List.of(names).subList(i, names.length).toArray(String[]::new)).read().files())
          .containsExactly(UserFiles.DIRECTORY.resolve(names[i]));
    }
  }

  @ParameterizedTest
  @CsvSource({"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"})
  void findsOverrideFile(String name) {
    assertThat(files("compose.yaml", name).read().services()).hasSize(2);
    assertThat(files("compose.yaml", name).readFiles("compose.yaml").services()).hasSize(1);
  }

  @Test
  void searchesParentDirectories() {
    UserFiles files = files("../compose.yaml", "../compose.override.yaml").file("../.env", "V=above")
        .variable("COMPOSE_PROJECT_NAME", "p");
    assertThat(files.read().directory()).isEqualTo(Path.of("/"));
    assertThat(files.read().services()).hasSize(2).allSatisfy((_, service) -> assertThat(service.image()).contains("xabove"));
  }

  @Test
  void theCallerNamesFiles() {
    UserFiles files = files("compose.yaml", "a/one.yaml", "b/two.yaml").file("a/.env", "V=a").file(".env", "V=here");
    assertThat(files.readFiles("a/one.yaml", "b/two.yaml").services()).containsOnlyKeys("a_one_yaml", "b_two_yaml")
        .allSatisfy((_, service) -> assertThat(service.image()).contains("xa"));
    assertThat(files.readFiles("a/one.yaml", "b/two.yaml").directory()).isEqualTo(Path.of("/shop/a"));
  }

  @Test
  void standardInputIsAFileOfThisDirectory() {
    UserFiles files = new UserFiles().file("-", "services: {a: {image: x, build: .}}");
    assertThat(files.readFiles("-").services().get("a").build().orElseThrow().context()).isEqualTo("/shop");
  }

  @Test
  @Tag("compose-files-13")
  void dotEnvNamesFilesAndProfiles() {
    UserFiles files = files("compose.yaml", "one.yaml")
        .file("two.yaml", "services: {two: {image: x, profiles: [p]}, q: {image: x, profiles: [q]}}")
        .file(".env", "COMPOSE_FILE=one.yaml:two.yaml\nCOMPOSE_PROFILES=p, r");
    assertThat(files.read().services()).containsOnlyKeys("one_yaml", "two");
    assertThat(files.read().inactiveServices()).containsExactly("q");
    assertThat(files.variable("COMPOSE_FILE", "two.yaml").variable("COMPOSE_PROFILES", "q").read().services())
        .containsOnlyKeys("q");
  }

  @Test
  void anotherSeparatorOfFiles() {
    assertThat(files("one.yaml", "two.yaml").variable("COMPOSE_FILE", "one.yaml;two.yaml").variable("COMPOSE_PATH_SEPARATOR", ";")
        .read().services()).hasSize(2);
  }

  @Test
  void readsEnvFiles() {
    UserFiles files = files("compose.yaml").file(".env", "V=env").file("one", "V=1").file("two", "V=${V}2");
    assertThat(image(files, request -> request)).isEqualTo("xenv");
    assertThat(image(files, request -> request.withEnvFiles(Path.of("one"), Path.of("two")))).isEqualTo("x12");
    assertThat(image(files.variable("COMPOSE_ENV_FILES", "two,one"), request -> request)).isEqualTo("x1");
    assertThat(image(files.variable("V", "shell"), request -> request)).isEqualTo("xshell");
    assertThat(files("compose.yaml").file(".env", "V=env").variable("COMPOSE_DISABLE_ENV_FILE", "1").warnings())
        .containsExactly("compose.yaml:1: unset variables default to an empty string: V");
  }

  private static String image(UserFiles files, UnaryOperator<ComposeRequest> change) {
    return files.read(change).services().get("compose_yaml").image().orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', nullValues = "-", value = {
      // given | variable | in the file      | name
      "Given   | variable | name: file       | Given",
      "-       | variable | name: file       | variable",
      "-       | -        | name: My-${V} 1! | my-v1",
      "-       | -        | x-name: y        | shop"})
  void names(String given, String variable, String file, String name) {
    UserFiles files = new UserFiles().file("compose.yaml", file + "\nservices: {a: {image: '$COMPOSE_PROJECT_NAME'}}")
        .variable("V", "v");
    if (variable != null) {
      files.variable("COMPOSE_PROJECT_NAME", variable);
    }
    assertThat(files.read(request -> given == null ? request : request.withName(given)).name()).isEqualTo(name);
    assertThat(files.read(request -> given == null ? request : request.withName(given)).services().get("a").image())
        .contains(name);
  }

  @Test
  void nonLatinNames() {
    assertThat(UserFiles.with("name: Bücher\nservices: {}").warnings()).containsExactly(
        "compose.yaml:1: name is \"Bücher\", and becomes bcher: only Latin letters, digits, \"_\" and \"-\" are kept");
    assertThat(UserFiles.with("name: 書店").error())
        .isEqualTo("compose.yaml:1: name is \"書店\", but needs Latin letters or digits");
  }

  @Test
  void objectsAreNamedAfterTheProject() {
    var project = UserFiles.with("""
        services: {a: {image: x, networks: [default, own, out]}}
        networks: {own: {name: my-net}, out: {external: true}, former: {external: {name: x}}}
        volumes: {data: }
        secrets: {s: {file: s}}
        """).read(request -> request.withName("app"));
    assertThat(project.networks().get("default").name()).isEqualTo("app_default");
    assertThat(project.networks().get("own").name()).isEqualTo("my-net");
    assertThat(project.networks().get("out").name()).isEqualTo("out");
    assertThat(project.networks().get("former").name()).isEqualTo("x");
    assertThat(project.networks().get("former").external()).isTrue();
    assertThat(UserFiles.with("volumes: {data: {external: false}}").read().toYaml()).doesNotContain("external");
    assertThat(project.volumes().get("data").name()).isEqualTo("app_data");
    assertThat(project.secrets().get("s").name()).isEqualTo("app_s");
  }

  @Test
  @Tag("compose-files-12")
  void includesOnlyActiveServices() {
    UserFiles files = UserFiles.with("""
        services:
          always: {image: x}
          one: {image: x, profiles: [p, q]}
          two: {image: x, profiles: [r], env_file: missing.env, depends_on: [nobody]}
        """).file(".env", "COMPOSE_PROFILES=p");
    assertThat(files.read().services()).containsOnlyKeys("always", "one");
    assertThat(files.read(request -> request.withProfiles("s")).services()).containsOnlyKeys("always");
    assertThatThrownBy(() -> files.read(request -> request.withProfiles("*"))).isInstanceOf(ComposeException.class)
        .hasMessageStartingWith("compose.yaml:4: services.two.env_file names missing.env");
  }

  @Test
  void errors() {
    assertThat(new UserFiles().error()).isEqualTo("/shop: there is no compose.yaml, compose.yml, docker-compose.yml, "
        + "docker-compose.yaml here or in a parent directory: create one, or specify a file with -c");
    assertThatThrownBy(() -> new UserFiles().readFiles("x.yaml")).hasMessage("x.yaml: there is no such file: check its path");
    assertThatThrownBy(() -> files("compose.yaml").read(request -> request.withEnvFiles(Path.of("x.env"))))
        .hasMessage("x.env: there is no such env file: check its path");
    assertThatThrownBy(() -> files("compose.yaml").read(request -> request.withName("a b")))
        .hasMessage("the name of the project: \"a b\" is not a valid name: use letters, digits, \"_\" and \"-\", and begin with "
            + "a letter or a digit");
    assertThat(UserFiles.with("").error()).isEqualTo("compose.yaml: this file is empty: write services:, and a service below it");
    assertThat(UserFiles.with("# nothing\n---\n").error()).contains("this file is empty");
    assertThat(UserFiles.with("- a").error())
        .isEqualTo("compose.yaml:1: must be a mapping: write \"name: value\" lines below it");
  }

  @Test
  void anotherDirectoryForPaths() {
    UserFiles files = UserFiles.with("services: {a: {image: $V, build: .}}").file("other/.env", "V=other");
    var project = files.read(request ->
        new ComposeRequest(request.caller(), List.of(Path.of("compose.yaml")), List.of(), List.of(),
        Optional.empty(), Optional.of(Path.of("other"))));
    assertThat(project.services().get("a").build().orElseThrow().context()).isEqualTo("/shop/other");
    assertThat(project.services().get("a").image()).contains("other");
    assertThat(project.name()).isEqualTo("other");
  }
}
