package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Privileges;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.rollout.DeployLabels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attributes that Docker Compose runs, and that {@code docker stack deploy} rejects or gets wrong. */
class ComposeAttributesTest {

  private final CommandLineFixture line = new CommandLineFixture();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    line.close();
  }

  private String file(String text) throws IOException {
    return Files.writeString(directory.resolve("compose.yaml"), text).toString();
  }

  private Map<String, ServiceSpec> deploy(String text) throws IOException {
    line.shows("stack", "deploy", "-d", "--resolve-image", "never", "-c", file(text), "shop");
    return line.deploys.specs();
  }

  private ServiceSpec web(String attributes) throws IOException {
    return deploy("services:\n  web:\n    image: x\n" + attributes.indent(4)).get("shop_web");
  }

  private ContainerSpec container(String attributes) throws IOException {
    return web(attributes).getTask().getContainer();
  }

  @Test
  void hostNetworkDropsPublishedPorts() throws IOException {
    Network.Builder host = Network.newBuilder().setId("host-id");
    host.getSpecBuilder().getAnnotationsBuilder().setName("host");
    line.control.networks.add(host.build());

    ServiceSpec spec = web("network_mode: host\nports: ['8080:8080', '127.0.0.1:81:81']");

    assertThat(spec.getEndpoint().getPortsList()).isEmpty();
    assertThat(spec.getAnnotations().getLabelsMap().keySet()).noneMatch(label -> label.startsWith("swarmd.host"));
    assertThat(line.err).contains("compose.yaml:5: services.web.ports is ignored");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[]", "''", "['']"})
  void emptyEntrypointClearsThatOfTheImage(String empty) throws IOException {
    assertThat(container("entrypoint: " + empty + "\ncommand: [echo, own]").getCommandList()).containsExactly("");
  }

  @Test
  void emptyEntrypointWithoutACommandIsRefused() throws IOException {
    String file = file("services:\n  web: {image: x, entrypoint: []}");

    line.fails(file + ":2: services.web.entrypoint is empty, which a cluster supports only with a command: add command",
        "stack", "deploy", "-d", "-c", file, "shop");
  }

  @Test
  void templatesOfOtherProgramsArriveAsText() throws IOException {
    ServiceSpec spec = web("environment: {FILE: 'b-{{ .Extension }}', JINJA: '{{ a | b }}{{', SLOT: '{{.Task.Slot}}'}");

    Task task = Task.newBuilder().setSlot(7).setSpec(spec.getTask()).build();
    assertThat(TaskTemplates.expand(task, NodeDescription.getDefaultInstance()).getSpec().getContainer().getEnvList())
        .containsExactly("FILE=b-{{ .Extension }}", "JINJA={{ a | b }}{{", "SLOT=7");
    assertThat(line.err).contains("environment.FILE contains {{ }}").doesNotContain("SLOT");
  }

  @Test
  void nameWithDotsIsAnAlias() throws IOException {
    Map<String, ServiceSpec> specs =
        deploy("services: {wazuh.manager: {image: x}, web: {image: x, depends_on: [wazuh.manager]}}");

    assertThat(specs.get("shop_wazuh-manager").getTask().getNetworks(0).getAliasesList()).containsExactly("wazuh.manager");
    assertThat(specs.get("shop_web").getAnnotations().getLabelsMap())
        .containsEntry("swarmd.depends-on", "wazuh-manager:service_started");
  }

  @Test
  void namesThatDifferOnlyByADotAreRejected() throws IOException {
    String file = file("services: {a.b: {image: x}, a-b: {image: x}}");

    line.fails(file + ":1: services.a.b gets the same name on a cluster as a-b: rename one of them",
        "stack", "deploy", "-d", "-c", file, "shop");
  }

  @Test
  void migrationLeavesOutSharedUpdateSettings() throws IOException {
    Map<String, ServiceSpec> specs = deploy("""
        x-all: &all {image: x, deploy: {update_config: {order: start-first}}}
        services:
          migrate: *all
          web: {<<: *all, depends_on: {migrate: {condition: service_completed_successfully}}}
        """);

    assertThat(specs.get("shop_migrate").hasUpdate()).isFalse();
    assertThat(specs.get("shop_web").hasUpdate()).isTrue();
  }

  @Test
  void onlyAnOrderKeepsAServiceVerified() throws IOException {
    Map<String, ServiceSpec> specs = deploy("""
        services:
          order: {image: x, deploy: {update_config: {order: stop-first}}}
          more: {image: x, deploy: {update_config: {order: stop-first, parallelism: 1}}}
          excluded: {image: x, deploy: {update_config: {order: start-first}, labels: {swarmd.deploy.verify: "false"}}}
        """);

    assertThat(specs.keySet()).filteredOn(name -> DeployLabels.optsIn(specs.get(name))).containsExactly("shop_order");
  }

  @Test
  void serviceWaitsForTheMigrationOfItsDependency() throws IOException {
    Map<String, ServiceSpec> specs = deploy("""
        services:
          migrate: {image: x}
          api: {image: x, depends_on: {migrate: {condition: service_completed_successfully}}}
          web: {image: x, depends_on: [api]}
          other: {image: x, depends_on: {api: {condition: service_started, required: false}}}
        """);

    assertThat(specs.get("shop_web").getAnnotations().getLabelsMap())
        .containsEntry("swarmd.depends-on", "api:service_started,migrate:service_completed_successfully");
    assertThat(specs.get("shop_other").getAnnotations().getLabelsMap())
        .containsEntry("swarmd.depends-on", "api:service_started:optional");
  }

  @Test
  void relativeTargetIsRejected() throws IOException {
    String file = file("services: {web: {image: x, volumes: ['data:data']}}\nvolumes: {data: {}}");

    line.fails(file + ":1: services.web.volumes.0 mounts at data, which is not an absolute path: begin it with /",
        "stack", "deploy", "-d", "-c", file, "shop");
    assertThat(line.control.changes).isEmpty();
  }

  @Test
  void missingReadOnlyFileGetsAWarning() throws IOException {
    web("volumes: ['./web.cnf:/etc/web.conf:ro']");

    assertThat(line.err).contains("web.cnf, which does not exist: the task gets an empty directory");
  }

  @Test
  void scriptsStayExecutable() throws IOException {
    Files.setPosixFilePermissions(Files.writeString(directory.resolve("run"), "echo"),
        PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(Files.writeString(directory.resolve("key"), "k"), PosixFilePermissions.fromString("rw-------"));

    ContainerSpec container = deploy("""
        services: {web: {image: x, configs: [run], secrets: [key]}}
        configs: {run: {file: ./run}}
        secrets: {key: {file: ./key}}
        """).get("shop_web").getTask().getContainer();

    assertThat(container.getConfigs(0).getFile().getMode()).isEqualTo(0555);
    assertThat(container.getSecrets(0).getFile().getMode()).isEqualTo(0444);
  }

  @Test
  void acceptsCommonTmpfsOptions() throws IOException {
    ContainerSpec container = container("tmpfs: ['/a:rw,noexec,nosuid,nodev,size=64m', '/b:exec,uid=1000,size=10%']");

    assertThat(container.getMountsList()).map(mount -> mount.getTmpfsOptions().getOptions())
        .containsExactly("", "[[\"exec\"],[\"uid\",\"1000\"],[\"size\",\"10%\"]]");
    assertThat(container.getMounts(0).getTmpfsOptions().getSizeBytes()).isEqualTo(64 << 20);
  }

  @Test
  void acceptsCommonSecurityOptions() throws IOException {
    Files.writeString(directory.resolve("p.json"), "\ufeff{\r\n  \"defaultAction\": \"SCMP_ACT_ALLOW\"\r\n}\r\n");

    Privileges privileges =
        container("security_opt: [apparmor=docker-default, seccomp=./p.json, 'label:type:x', 'label=level:s0:c1']")
            .getPrivileges();

    assertThat(privileges.hasApparmor()).isFalse();
    assertThat(privileges.getSeccomp().getProfile().toStringUtf8()).isEqualTo("{\"defaultAction\": \"SCMP_ACT_ALLOW\"}");
    assertThat(privileges.getSelinuxContext().getType()).isEqualTo("x");
    assertThat(privileges.getSelinuxContext().getLevel()).isEqualTo("s0:c1");
  }

  @Test
  void subnetThatHidesARouteGetsAWarning() throws IOException {
    Node.Builder node = Node.newBuilder().setId("w1");
    node.getDescriptionBuilder().getNetworkBuilder().addRoutes("10.9.0.0/16");
    line.control.nodes.add(node.build());
    deploy("services: {web: {image: x}}\nnetworks: {default: {ipam: {config: [{subnet: 10.9.5.0/24}]}}}");
    assertThat(line.err).contains("overlaps the route 10.9.0.0/16");
  }
}
