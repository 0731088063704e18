package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Problem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each error names file, line and attribute, and what to write instead. */
class ErrorsTest {

  @ParameterizedTest
  @Tag("compose-files-6")
  @CsvSource(delimiter = '|', value = {
      "prots: []              | services.a.prots is unknown: did you mean ports?",
      "enviroment: {}         | services.a.enviroment is unknown: did you mean environment?",
      "depends-on: []         | services.a.depends-on is unknown: did you mean depends_on?",
      "Image: x               | services.a.Image is unknown: did you mean image?",
      "replicas: 2            | services.a.replicas is unknown: it belongs below deploy",
      "dockerfile: x          | services.a.dockerfile is unknown: it belongs below build",
      "net: host              | services.a.net is unknown: write network_mode",
      "services: {}           | services.a.services is unknown: it belongs to the top level, so do not indent it",
      "colour: red            | services.a.colour is unknown: remove it, or prefix it with x- if it is a custom attribute",
      "deploy: {image: x}     | services.a.deploy.image is unknown: it is an attribute of services, so check how far it is "
          + "indented",
      "healthcheck: {cmd: x}  | services.a.healthcheck.cmd is unknown: remove it, or prefix it with x- if it is a custom "
          + "attribute",
      "ports: [{taget: 80}]   | services.a.ports[0].taget is unknown: did you mean target?",
      "networks: {n: {alias: []}} | services.a.networks.n.alias is unknown: did you mean aliases?"})
  void unknownAttributes(String attribute, String message) {
    assertThat(UserFiles.withService(attribute).error()).startsWith("compose.yaml:4: " + message);
  }

  @Test
  void unknownAttributesElsewhere() {
    assertThat(UserFiles.with("services: {}\nimage: x").error())
        .isEqualTo("compose.yaml:2: image is unknown: it is an attribute of services, so check how far it is indented");
    assertThat(UserFiles.with("service: {}").error()).isEqualTo("compose.yaml:1: service is unknown: did you mean services?");
    assertThat(UserFiles.with("services: {}\nnetworks:\n  n:\n    drivr: x").error())
        .isEqualTo("compose.yaml:4: networks.n.drivr is unknown: did you mean driver?");
  }

  @Test
  void reportsAllErrorsAtOnce() {
    assertThat(UserFiles.with("""
        services:
          a:
            imge: x
            ports: 80
          b:
            image: 5
        """).error()).isEqualTo("""
        compose.yaml:3: services.a.imge is unknown: did you mean image?
        compose.yaml:4: services.a.ports must be a list: write "- " in front of each item
        compose.yaml:6: services.b.image must be a string: write "5" in quotes""");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "hostname: [x]         | hostname must be a single value, not a list or a mapping",
      "scale: two            | scale must be a whole number, not \"two\"",
      "scale: 1.5            | scale must be a whole number, not \"1.5\"",
      "scale: ''             | scale is empty. If it has a variable, set that, or write a default as ${NAME:-value}",
      "cpus: lots            | cpus must be a number, not \"lots\"",
      "tty: maybe            | tty must be true or false, not \"maybe\"",
      "mem_limit: 5 potatoes | mem_limit must be a size, not \"5 potatoes\": use bytes, or a number with k, m or g, such as 64m",
      "mem_limit: 1.5        | mem_limit must be a size, not \"1.5\": use bytes, or a number with k, m or g, such as 64m",
      "stop_grace_period: 90 | stop_grace_period lacks a unit: write 90s for seconds",
      "stop_grace_period: 5x | stop_grace_period must be a duration, not \"5x\": write it as 90s, 1m30s or 500ms",
      "environment: x        | environment must be a mapping: write \"name: value\" lines below it, or a list of \"- "
          + "name=value\"",
      "environment: ['A =b'] | environment[0] has a space before \"=\": write A=b",
      "networks: x           | networks must be a mapping: write \"name: value\" lines below it, or a list of names",
      "networks: [[x]]       | networks[0] must be a name",
      "depends_on: {b: {condition: ready}} | depends_on.b.condition must be service_started, service_healthy or "
          + "service_completed_successfully, not \"ready\"",
      "cgroup: other         | cgroup must be host or private, not \"other\"",
      "command: 'a \"b'      | command has a quote \" that is not closed",
      "healthcheck: {test: [curl, x]} | healthcheck.test must begin with CMD, CMD-SHELL or NONE: write [CMD, curl, ...]",
      "extra_hosts: [a]      | extra_hosts has \"a\", which lacks an address: write it as \"name=10.0.0.1\"",
      "extra_hosts: ['=1.1.1.1'] | extra_hosts has \"\" where a host name is expected: write it as \"name=10.0.0.1\"",
      "devices: ['a:b:c:d']  | devices[0] has too many colons: write it as \"/dev/sda:/dev/xvda:rwm\"",
      "gpus: some            | gpus must be all, or a list of \"- count: 1\"",
      "gpus: [{count: 1, device_ids: ['0']}] | gpus[0] has both count and device_ids: use only one",
      "ulimits: {nofile: {soft: 1}} | ulimits.nofile lacks hard: write hard: 2048",
      "ports: [x]            | ports[0] has \"x\" where a port is expected: write it as \"8080:80\"",
      "ports: ['80:']        | ports[0] has \"\" where a port is expected: write it as \"8080:80\"",
      "ports: ['80:70000']   | ports[0] has the ports 70000, which are not between 0 and 65535: write it as \"8080:80\"",
      "ports: ['80-81:80-82'] | ports[0] publishes 3 ports on 2: write ranges of the same length",
      "ports: ['80/http']    | ports[0] has the protocol \"http\": write tcp, udp or sctp",
      "ports: ['host:80:80'] | ports[0] has \"host\" where an IP address is expected: write it as \"127.0.0.1:8080:80\"",
      "ports: [{published: 80}] | ports[0] lacks target: write target: 80",
      "ports: [{target: 80, host_ip: x}] | ports[0].host_ip must be an IP address, not \"x\"",
      "volumes: ['data::b']     | volumes[0] has nothing between colons: write it as \"data:/var/lib/data\"",
      "volumes: ['data:/b:ro:c'] | volumes[0] has too many colons: write it as \"data:/var/lib/data\"",
      "volumes: [{target: /a}] | volumes[0] lacks type: write type: volume",
      "volumes: [{type: disk, target: /a}] | volumes[0].type must be bind, volume, tmpfs, cluster, npipe or image, not \"disk\"",
      "volumes: [{type: bind, target: /a}] | volumes[0] lacks source: write the directory or file to bind, as source: ./data",
      "volumes: [{type: tmpfs, target: /a, tmpfs: {size: -1}}] | volumes[0].tmpfs.size must not be negative: write it as 64m",
      "env_file: [{path: e, format: x}] | env_file has the format x: write raw, or leave it out",
      "label_file: no.labels | label_file names no.labels, and there is no such file: create it, or remove its name",
      "build: {dockerfile: a, dockerfile_inline: b} | build has both dockerfile and dockerfile_inline: use only one"})
  void wrongValues(String attribute, String message) {
    assertThat(UserFiles.withService(attribute).error()).isEqualTo("compose.yaml:4: services.a." + message);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "networks: [n]          | networks refers to n, which is not declared: add \"n:\" below networks: at the top level",
      "volumes: ['data:/x']   | volumes refers to data, which is not declared: add \"data:\" below volumes: at the top level",
      "secrets: [s]           | secrets refers to s, which is not declared: add \"s:\" below secrets: at the top level",
      "configs: [c]           | configs refers to c, which is not declared: add \"c:\" below configs: at the top level",
      "models: [m]            | models refers to m, which is not declared: add \"m:\" below models: at the top level",
      "depends_on: [b]        | depends_on names b, and there is no such service: check the name",
      "links: ['b:c']         | depends_on names b, and there is no such service: check the name",
      "network_mode: service:b | depends_on names b, and there is no such service: check the name",
      "depends_on: [p]        | depends_on names p, whose profiles are not active: add one with --profile, or write required: "
          + "false",
      "build: {context: ., additional_contexts: {a: 'service:p'}} | build.additional_contexts names p, whose profiles are not "
          + "active: add one with --profile",
      "build: {context: ., additional_contexts: ['a=service:b']} | build.additional_contexts names b, and there is no such "
          + "service: check the name",
      "network_mode: host, networks: [default] | has both network_mode and networks: use only one",
      "scale: 2, deploy: {replicas: 3} | scale is 2, but deploy.replicas is 3: use only one",
      "cpus: 1, deploy: {resources: {limits: {cpus: '2'}}} | cpus is 1.0, but deploy.resources.limits.cpus is 2.0: use only one",
      "mem_limit: 1k, deploy: {resources: {limits: {memory: 2k}}} | mem_limit is 1024, but deploy.resources.limits.memory is "
          + "2048: use only one",
      "scale: -1              | scale must not be negative",
      "tmpfs: /a, volumes: ['/a/'] | volumes mounts /a, where something is mounted already"})
  void conflictingAttributes(String attributes, String message) {
    assertThat(UserFiles.with("services:\n  a: {image: x, " + attributes + "}\n  p: {image: x, profiles: [p]}").error())
        .isEqualTo("compose.yaml:2: services.a" + (message.startsWith("has ") ? " " : ".") + message);
  }

  @Test
  void objectsThatLackTheirData() {
    assertThat(UserFiles.with("services: {}\nsecrets:\n  s:\n  t: {file: a, environment: b}\nconfigs:\n  c: {labels: [a]}")
        .error())
        .isEqualTo("""
            compose.yaml:3: secrets.s lacks file or environment: write one of them, or external: true
            compose.yaml:4: secrets.t has more than one of file or environment: use only one
            compose.yaml:6: configs.c lacks file, environment or content: write one of them, or external: true""");
    assertThat(UserFiles.with("volumes:\n  v: {external: true, driver: x}").error())
        .isEqualTo("compose.yaml:2: volumes.v.driver has no effect on an external volume: remove it, or external");
    assertThat(UserFiles.with("services:\n  a:").error())
        .isEqualTo("compose.yaml:2: services.a has neither image nor build: write image: NAME");
    assertThat(UserFiles.with("services:\n  a b: {image: x}").error())
        .isEqualTo("compose.yaml:2: services.a b is not a valid name: use letters, digits, \".\", \"_\" and \"-\"");
  }

  @Test
  void optionalDependenciesMayBeMissing() {
    UserFiles files = UserFiles.withService("depends_on: {b: {condition: service_healthy, required: false}}");
    assertThat(files.service().dependsOn()).isEmpty();
    assertThat(files.warnings())
        .containsExactly(
            "compose.yaml:4: services.a.depends_on names b, and there is no such service: the dependency is ignored");
  }

  @Test
  void warningsComeWithErrors() {
    assertThatThrownBy(() -> UserFiles.with("services:\n  a: {image: $TAG}\n  b: {image: '$TAG$PORT'}").read())
        .isInstanceOfSatisfying(ComposeException.class, failure -> assertThat(failure.warnings()).extracting(Problem::toString)
            .containsExactly("compose.yaml:2: unset variables default to an empty string: TAG, PORT"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "echo a; echo b | ;",
      "echo a && b    | &",
      "a > b          | >"})
  void commandsForAShell(String command, String end) {
    UserFiles files = UserFiles.withService("command: " + command);
    assertThat(files.warnings()).containsExactly(
        "compose.yaml:4: services.a.command ends at " + end + ", as no shell runs it: write [sh, -c, \"...\"]");
  }
}
