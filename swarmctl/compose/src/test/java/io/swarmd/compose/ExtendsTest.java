package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.project.Service;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ExtendsTest {

  @Test
  void serviceInheritsFromBase() {
    UserFiles files = UserFiles.with("""
        services:
          a: {extends: b, ports: ['81:81'], environment: {A: a}}
          b: {extends: {service: c}, hostname: b}
          c: {image: c, hostname: c, ports: ['80:80'], environment: [A=c, B=c], depends_on: [d], labels: !reset }
          d: {image: d}
        """);
    Service service = files.service();
    assertThat(service.image()).contains("c");
    assertThat(service.container().hostname()).contains("b");
    assertThat(service.networking().ports()).hasSize(2);
    assertThat(UserFiles.environment(service)).containsEntry("A", "a").containsEntry("B", "c");
    assertThat(service.dependsOn()).containsOnlyKeys("d");
    assertThat(files.written("extends")).isNull();
    assertThat(files.read().services().get("c").networking().ports()).hasSize(1);
  }

  @Test
  @Tag("compose-files-10")
  void filesOfABaseAreFoundInItsDirectory() {
    Service service = UserFiles.withService("extends: {file: common/base.yaml, service: web}")
        .file("common/base.yaml", """
            services:
              web: {extends: {file: ../more/base.yaml, service: web}, env_file: one.env, volumes: ["./one:/one"]}
            """)
        .file("more/base.yaml", "services: {web: {build: ., env_file: two.env, label_file: two.labels, volumes: ['./two:/two']}}")
        .file("common/one.env", "ONE=1").file("more/two.env", "TWO=2").file("more/two.labels", "l=2").service();
    assertThat(UserFiles.environment(service)).containsEntry("ONE", "1").containsEntry("TWO", "2");
    assertThat(service.container().labels()).containsEntry("l", "2");
    assertThat(service.build().orElseThrow().context()).isEqualTo("/shop/more");
    assertThat(service.storage().volumes()).extracting(mount -> mount.source().orElseThrow())
        .containsExactly("/shop/more/two", "/shop/common/one");
  }

  @Test
  void tagsChangeTheBaseAndEarlierFiles() {
    UserFiles files = UserFiles.with("services: {a: {image: x, ports: ['1:1'], cap_add: [A]}}")
        .file("compose.override.yaml", """
            services:
              a: {extends: b, ports: !override ['3:3'], cap_add: !reset }
              b: {image: b, ports: ['2:2'], cap_add: [B]}
            """);
    assertThat(files.service().networking().ports()).extracting(port -> port.published().orElseThrow()).containsExactly("3");
    assertThat(files.service().isolation().capAdd()).isEmpty();
    assertThat(files.read().services().get("b").isolation().capAdd()).containsExactly("B");
  }

  @Test
  void otherServicesOfTheBasesFileDoNotMatter() {
    assertThat(UserFiles.with("services: {a: {extends: {file: b.yaml, service: b}}}")
        .file("b.yaml", "services: {b: {image: b}, c: {unknown: '${X:?not needed}'}}").service().image()).contains("b");
  }

  @Test
  void includedServicesCanBeExtended() {
    assertThat(UserFiles.with("include: [b.yaml]\nservices: {a: {extends: b}}")
        .file("b.yaml", "services: {b: {image: b}}").service().image()).contains("b");
  }

  @Test
  @Tag("compose-files-11")
  void cycleErrorNamesServicesAndFiles() {
    assertThat(UserFiles.with("services: {a: {extends: {file: b.yaml, service: b}}}")
        .file("b.yaml", "services: {b: {extends: {file: compose.yaml, service: a}}}").error())
        .isEqualTo(
            "compose.yaml:1: services.a.extends forms a cycle: a in compose.yaml extends b in b.yaml extends a in compose.yaml");
    assertThat(UserFiles.with("services: {a: {extends: a}}").error())
        .isEqualTo("compose.yaml:1: services.a.extends forms a cycle: a in compose.yaml extends a in compose.yaml");
  }

  @Test
  void errors() {
    assertThat(UserFiles.withService("extends: b").error())
        .isEqualTo("compose.yaml:4: services.a.extends names the service b, which is not in compose.yaml");
    assertThat(UserFiles.withService("extends: {file: b.yaml, service: b}").error())
        .isEqualTo("compose.yaml:4: services.a.extends names b.yaml, and there is no such file: check its path");
    assertThat(UserFiles.withService("extends: {file: b.yaml, service: b}").file("b.yaml", "services: {c: {image: x}}").error())
        .isEqualTo("compose.yaml:4: services.a.extends names the service b, which is not in b.yaml");
    assertThat(UserFiles.withService("extends: {file: b.yaml}").error())
        .isEqualTo("compose.yaml:4: services.a.extends lacks service: write service: NAME");
    assertThat(UserFiles.withService("extends: {file: 'https://x.example/b.yaml', service: b}").error())
        .startsWith("compose.yaml:4: services.a.extends names https://x.example/b.yaml, but only local files are supported");
    assertThat(UserFiles.withService("extends: {file: b.yaml, service: b}").file("b.yaml", "services:\n  b:\n    prots: []")
        .error())
        .isEqualTo("b.yaml:3: services.b.prots is unknown: did you mean ports?");
  }
}
