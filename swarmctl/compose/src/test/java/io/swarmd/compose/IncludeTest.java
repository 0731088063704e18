package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.project.Project;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IncludeTest {

  @Test
  @Tag("compose-files-9")
  void anIncludedFileHasVariablesOfItsOwn() {
    Project project = UserFiles.with("""
        include: [db/compose.yaml]
        services: {a: {image: "a:${ITS}-${OURS}", environment: [ITS]}}
        """)
        .file(".env", "OURS=ours")
        .file("db/.env", "ITS=its\nOURS=changed")
        .file("db/e.env", "C=$ITS")
        .file("db/compose.yaml", """
            services: {db: {image: "db:${ITS}-${OURS}", environment: [ITS], env_file: e.env}}
            secrets: {s: {environment: ITS}}
            """).read();
    assertThat(project.services().get("db").image()).contains("db:its-ours");
    assertThat(UserFiles.environment(project.services().get("db"))).containsEntry("ITS", "its").containsEntry("C", "its");
    assertThat(project.secrets().get("s").content()).contains("its");
    assertThat(project.services().get("a").image()).contains("a:-ours");
    assertThat(UserFiles.environment(project.services().get("a"))).containsEntry("ITS", null);
  }

  @Test
  void pathsAreRelativeToIncludedFile() {
    Project project = UserFiles.with("include: [db/compose.yaml]")
        .file("db/compose.yaml", "services: {db: {image: x, build: ., volumes: ['./data:/data'], env_file: e.env}}")
        .file("db/e.env", "A=b").read();
    assertThat(project.services().get("db").storage().volumes().getFirst().source()).contains("/shop/db/data");
    assertThat(project.services().get("db").build().orElseThrow().context()).isEqualTo("/shop/db");
    assertThat(UserFiles.environment(project.services().get("db"))).containsEntry("A", "b");
  }

  @Test
  void theLongFormNamesDirectoriesVariablesAndOverrides() {
    Project project = UserFiles.with("""
        include:
          - path: [db/compose.yaml, changes.yaml]
            project_directory: other
            env_file: [one.env, two.env]
        """)
        .file("db/compose.yaml", "services: {db: {image: '$A-$B', volumes: ['./data:/data']}}")
        .file("changes.yaml", "services: {db: {hostname: changed}}")
        .file("other/.env", "A=not read")
        .file("one.env", "A=1\nB=1").file("two.env", "B=$A+").read();
    assertThat(project.services().get("db").image()).contains("1-1+");
    assertThat(project.services().get("db").container().hostname()).contains("changed");
    assertThat(project.services().get("db").storage().volumes().getFirst().source()).contains("/shop/other/data");
  }

  @Test
  void includesAllKindsOfObjects() {
    Project project = UserFiles.with("include: [more.yaml]\nservices: {a: {image: x, volumes: ['vol:/v'], networks: [net]}}")
        .file("more.yaml", """
            name: other
            volumes: {vol: }
            networks: {net: }
            configs: {c: {content: c}}
            secrets: {s: {file: s}}
            x-own: 1
            """).read();
    assertThat(project.name()).isEqualTo("shop");
    assertThat(project.volumes()).containsOnlyKeys("vol");
    assertThat(project.networks()).containsOnlyKeys("net");
    assertThat(project.configs()).containsOnlyKeys("c");
    assertThat(project.secrets()).containsOnlyKeys("s");
    assertThat(project.extensions()).isEmpty();
  }

  @Test
  void theIncludingFileChangesWhatItIncludes() {
    Project project = UserFiles.with("include: [one.yaml, two.yaml]\nservices: {a: {hostname: own, ports: !reset }}")
        .file("one.yaml", "services: {a: {image: one, hostname: one, ports: ['80:80'], user: one}}")
        .file("two.yaml", "services: {a: {image: two, user: two, domainname: two}}").read();
    assertThat(project.services().get("a").image()).contains("one");
    assertThat(project.services().get("a").container().hostname()).contains("own");
    assertThat(project.services().get("a").container().domainname()).contains("two");
    assertThat(project.services().get("a").networking().ports()).isEmpty();
  }

  @Test
  void includedFilesIncludeOthers() {
    Project project = UserFiles.with("include: [one/compose.yaml]")
        .file("one/compose.yaml", "include: [two/compose.yaml]\nservices: {one: {image: x}}")
        .file("one/two/compose.yaml", "services: {two: {image: x}}").read();
    assertThat(project.services()).containsOnlyKeys("one", "two");
  }

  @Test
  @Tag("compose-files-11")
  void cycleErrorNamesItsFiles() {
    assertThat(UserFiles.with("include: [one.yaml]")
        .file("one.yaml", "include: [two.yaml]").file("two.yaml", "services: {}\ninclude: [one.yaml]").error())
        .isEqualTo("two.yaml:2: include forms a cycle: one.yaml includes two.yaml includes one.yaml");
    assertThat(UserFiles.with("include: [compose.yaml]").error())
        .isEqualTo("compose.yaml:1: include forms a cycle: compose.yaml includes compose.yaml");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "[no.yaml]               | include names no.yaml, and there is no such file: check its path",
      "[{path: b.yaml, env_file: no.env}] | include names no.env, and there is no such file: create it, or remove its name",
      "[{env_file: b}]         | include lacks path: write path: other/compose.yaml",
      "['https://x.example/b.yaml'] | include names https://x.example/b.yaml, but only local files are supported: download it "
          + "and use the local path",
      "b.yaml                  | include must be a list: write \"- \" in front of each item",
      "[{file: b.yaml}]        | include[0].file is unknown: remove it, or prefix it with x- if it is a custom attribute"})
  void errors(String include, String message) {
    assertThat(UserFiles.with("services: {}\ninclude: " + include).file("b.yaml", "").error())
        .isEqualTo("compose.yaml:2: " + message);
  }

  @Test
  void fileNamesAreRelativeToCaller() {
    assertThat(UserFiles.with("include: [../other/compose.yaml]").file("../other/compose.yaml", "services:\n  a: {imge: x}")
        .error())
        .startsWith("/other/compose.yaml:2: services.a.imge is unknown: did you mean image?");
    assertThat(UserFiles.DIRECTORY).isEqualTo(Path.of("/shop"));
  }
}
