package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.util.JsonFormat;
import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.model.release.Release;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.swarmctl.task.PortText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deploying Compose files: the same objects as {@code docker stack deploy} creates, and the attributes it rejects or drops. */
class StackDeploymentTest {

  /** A file with the specs that a manager had after {@code docker stack deploy} 28.2 of it. */
  private static final Path BY_DOCKER = Path.of("src/test/resources/stack");

  private final CommandLineFixture line = new CommandLineFixture();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    line.close();
  }

  private String file(String services) throws IOException {
    return Files.writeString(directory.resolve("compose.yaml"), "services:\n" + services.indent(2)).toString();
  }

  private Map<String, ServiceSpec> created() {
    return line.deploys.specs();
  }

  private ServiceSpec deployed(String service) throws IOException {
    line.shows("stack", "deploy", "-d", "-c", file(service), "shop");
    return created().get("shop_web");
  }

  /** These labels replace no task. */
  private static ServiceSpec withoutComposeDefaults(ServiceSpec spec) {
    return spec.toBuilder().setAnnotations(spec.getAnnotations().toBuilder().removeLabels(ServiceOption.WAIT_FOR_HEALTH.label())
        .removeLabels(ServiceOption.MAY_COMPLETE.label())).build();
  }

  /** The ids that the recorded specs have. */
  private static ServiceSpec withCreatedIds(ServiceSpec spec) {
    return DeploySpecs.withIds(spec, name -> name.equals("outside") ? "outside-id" : "created-id", _ -> "created-id",
        _ -> "created-id");
  }

  private void network(String name) {
    Network.Builder network = Network.newBuilder().setId(name + "-id");
    network.getSpecBuilder().getAnnotationsBuilder().setName(name);
    line.control.networks.add(network.build());
  }

  @Test
  @Tag("compose-files-2")
  @Tag("compose-files-3")
  void specsAreThoseOfDocker() throws IOException {
    network("outside");

    assertThat(line.shows("stack", "deploy", "-d", "-c", BY_DOCKER.resolve("compose.yaml").toString(), "shop")).isEqualTo("""
        Creating network shop_back
        Creating network shop_default
        Creating network shop_front
        Creating secret shop_password
        Creating secret tokname
        Creating config shop_plain
        Creating config shop_site
        Creating service shop_failing
        Creating service shop_glob
        Creating service shop_job
        Creating service shop_min
        Creating service shop_web
        """);
    for (String service : List.of("failing", "glob", "job", "min", "web")) {
      ServiceSpec.Builder byDocker = ServiceSpec.newBuilder();
      JsonFormat.parser().merge(Files.readString(BY_DOCKER.resolve(service + ".json")), byDocker);
      assertThat(withoutComposeDefaults(withCreatedIds(created().get("shop_" + service)))).isEqualTo(byDocker.build());
    }
    NetworkSpec back = line.deploys.last().getNetworks(0);
    assertThat(back.getAnnotations().getLabelsMap()).containsExactly(Map.entry("com.docker.stack.namespace", "shop"));
    assertThat(back.getDriverConfig().getName()).isEqualTo("overlay");
    assertThat(back.getIpam().getConfigs(0).getSubnet()).isEqualTo("10.77.0.0/24");
    assertThat(line.deploys.last().getSecrets(0).getData().toStringUtf8()).isEqualTo("secret\n");
    assertThat(line.deploys.last().getConfigs(0).getTemplating().getName()).isEqualTo("golang");
  }

  @Test
  void refusedWhileAManagerRunsThePreviousRelease() throws IOException {
    Node.Builder manager = Node.newBuilder().setRole(NodeRole.MANAGER);
    manager.getDescriptionBuilder().setHostname("m1").setCanManage(true).setRelease(Release.PREVIOUS.number());
    manager.getManagerStatusBuilder().setRaftId(1);
    line.control.nodes.add(manager.build());

    assertThat(line.run("stack", "deploy", "-d", "-c", file("web: {image: nginx}"), "shop")).isEqualTo(255);
    assertThat(line.err).contains("finish the upgrade of m1 (" + Release.PREVIOUS + ")");
    assertThat(line.control.changes).isEmpty();

    line.control.nodes.set(0, manager.clearManagerStatus().build());
    assertThat(deployed("web: {image: nginx}")).as("a manager that a restore has left behind does not matter").isNotNull();

    line.control.nodes.set(0, manager.setRole(NodeRole.WORKER).build());
    assertThat(deployed("web: {image: nginx}")).as("an older worker does not matter").isNotNull();
  }

  @Test
  void refusedByADockerManager() throws IOException {
    try (CommandLineFixture docker = new CommandLineFixture(new AccessGrpc.AccessImplBase() {})) {
      assertThat(docker.run("stack", "deploy", "-d", "-c", file("web: {image: nginx}"), "shop")).isEqualTo(255);
      assertThat(docker.err).contains("use 'docker stack deploy'");
      assertThat(docker.control.changes).isEmpty();
    }
  }

  @Test
  void keepsFieldsThatNoFileSets() throws IOException {
    ServiceSpec first = deployed("web: {image: nginx}");
    ServiceSpec.Builder stored = first.toBuilder();
    stored.getTaskBuilder().setForceUpdate(3).getContainerBuilder().setImage("nginx:latest@sha256:1").getPullOptionsBuilder()
        .setRegistryAuth("login");
    stored.getTaskBuilder().getPlacementBuilder().addPlatformsBuilder().setOs("linux");
    line.control.services.set(0, Service.newBuilder().setId("web-id").setSpec(stored).build());

    assertThat(line.shows("stack", "deploy", "-d", "--resolve-image=changed", "-c", file("web: {image: nginx}"), "shop"))
        .contains("Service shop_web is up to date (id: web-id)\n");
    line.shows("stack", "deploy", "-d", "-c", file("web: {image: httpd}"), "shop");
    assertThat(created().get("shop_web").getTask().getContainer().getImage())
        .isEqualTo("httpd:latest");
  }

  @Test
  void nodesGetLoginsOnRequest() throws IOException {
    line.environment.put("DOCKER_AUTH_CONFIG", "{\"auths\": {\"registry.test\": {\"auth\": \"YW5uOnB3\"}}}");
    line.environment.put("DOCKER_CONFIG", directory.toString());
    String file = file("web: {image: registry.test/web}");

    line.shows("stack", "deploy", "-d", "-c", file, "shop");
    assertThat(created().get("shop_web").getTask().getContainer().hasPullOptions()).isFalse();
    line.shows("stack", "deploy", "-d", "-c", file, "--with-registry-auth", "shop");
    assertThat(created().get("shop_web").getTask().getContainer().getPullOptions()
        .getRegistryAuth()).isNotEmpty();
  }

  @Test
  @Tag("compose-files-47")
  void pruneRemovesOnlyServicesThatAreGoneFromTheFile() throws IOException {
    Service.Builder other = Service.newBuilder().setId("other-id");
    other.getSpecBuilder().getAnnotationsBuilder().setName("other");
    line.control.services.add(other.build());
    other.setId("old-id").getSpecBuilder().getAnnotationsBuilder().setName("shop_old")
        .putLabels("com.docker.stack.namespace", "shop");
    line.control.services.add(other.build());
    deployed("web: {image: nginx}");
    assertThat(line.deploys.last().getApply().getPrune()).isFalse();

    assertThat(line.shows("stack", "deploy", "-c", file("web: {image: nginx}"), "--prune", "--dry-run", "shop"))
        .isEqualTo("Would remove service shop_old\n");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "ipc: 'container:db'       | services.web.ipc is container:db, which leads to no service of this stack: add that "
          + "container as a service, and write service:NAME",
      "cpuset: one               | services.web.cpuset has an invalid value: \"one\" is not a CPU list: write 0-3 or 0,2",
      "'deploy: {labels: {swarmd.shm-size: lots}}' | services.web.deploy.labels has an invalid label swarmd.shm-size: \"lots\" "
          + "is not a size: write 64m",
      "volumes_from: ['container:x'] | services.web.volumes_from names a container, which may run on another node: "
          + "name a service",
      "'ports: [\"9000-9005:99\"]' | services.web.ports.0 publishes one port on a range, which does not work on a cluster: "
          + "specify a single port",
      "security_opt: [apparmor=x] | services.web.security_opt has apparmor=x, which does not work on a cluster yet: remove it"})
  void rejectsUnsupportedAttributesUpFront(String attribute, String problem) throws IOException {
    String file = file("web:\n  image: nginx\n  " + attribute);

    line.fails(file + ":4: " + problem, "stack", "deploy", "-d", "-c", file, "shop");
    assertThat(line.control.changes).isEmpty();
  }

  @Test
  @Tag("compose-files-24")
  void servicesThatShareNamespacesFormAGroup() throws IOException {
    ServiceSpec web = deployed("""
        web: {image: nginx, network_mode: 'service:app', hostname: www}
        app: {image: app, network_mode: 'container:tunnel'}
        debug: {image: gdb, pid: 'service:web'}
        v.pn: {image: vpn, container_name: tunnel}
        other: {image: other}""");

    assertThat(web.getAnnotations().getLabelsMap()).containsEntry("swarmd.network-of", "v-pn")
        .containsEntry("swarmd.network-mode", "none");
    assertThat(web.getTask().getNetworksList()).isEmpty();
    assertThat(labels("swarmd.group")).containsOnlyKeys("shop_web", "shop_app", "shop_debug", "shop_v-pn")
        .allSatisfy((_, group) -> assertThat(group).isEqualTo("v.pn"));
    assertThat(labels("swarmd.pid-of")).isEqualTo(Map.of("shop_debug", "web"));
    assertThat(labels("swarmd.depends-on")).containsEntry("shop_app", "v-pn:service_started");
    assertThat(line.err).contains("services.web.hostname is ignored: it comes from service:app");
  }

  private Map<String, String> labels(String label) {
    return created().values().stream().map(ServiceSpec::getAnnotations).filter(service -> service.containsLabels(label))
        .collect(Collectors.toMap(Annotations::getName, service -> service.getLabelsOrThrow(label)));
  }

  private void deployFile(String text) throws IOException {
    line.shows("stack", "deploy", "-d", "-c", Files.writeString(directory.resolve("compose.yaml"), text).toString(), "shop");
  }

  @Test
  void followingTheWarningAboutTheSocketKeepsTheStackOnOneNode() throws IOException {
    line.control.nodes.addAll(List.of(Node.newBuilder().setId("one").build(), Node.newBuilder().setId("two").build()));
    String services = """
        services:
          proxy: {image: proxy, volumes: ['/var/run/docker.sock:/var/run/docker.sock']}
          web: {image: nginx}
          agent: {image: agent, deploy: {mode: global}}
        """;
    deployFile(services);
    assertThat(line.err).contains("services.proxy.volumes has Docker's socket", "x-one-node: true");
    line.control.services.clear();
    line.control.changes.clear();

    deployFile("x-one-node: true\n" + services);
    assertThat(line.err).doesNotContain("socket");
    assertThat(labels("swarmd.group")).isEqualTo(Map.of("shop_proxy", "shop", "shop_web", "shop"));
  }

  @Test
  void networkLosesItsDotsAndReservesFixedAddresses() throws IOException {
    deployFile("""
        services: {web: {image: nginx, networks: {meet.jitsi: {ipv4_address: 172.20.0.2}}}}
        networks: {meet.jitsi: {ipam: {config: [subnet: 172.20.0.0/24]}}}
        """);

    Annotations network = line.deploys.last().getNetworks(0).getAnnotations();
    assertThat(network.getName()).isEqualTo("shop_meet-jitsi");
    assertThat(network.getLabelsMap()).containsEntry("swarmd.reserved-addresses", "172.20.0.2");
    assertThat(labels("swarmd.addresses")).isEqualTo(Map.of("shop_web", "172.20.0.2"));
  }

  @Test
  @Tag("compose-files-49")
  void reportsMissingExternalNetworkUpFront() throws IOException {
    String file = Files.writeString(directory.resolve("compose.yaml"),
        "services: {web: {image: nginx, networks: [own, far]}}\nnetworks:\n  own:\n  far: {external: true}\n").toString();

    line.fails(file + ":4: networks.far is external, but there is no network far: create it first with swarmctl network create "
        + "--driver overlay --name far",
        "stack", "deploy", "-d", "-c", file, "shop");
    assertThat(line.control.changes).isEmpty();
  }

  @Test
  void aRangeOnOneAddressIsOnePartOfTheLabel() throws IOException {
    ServiceSpec turn = deployed("web: {image: coturn, ports: ['[::1]:49152-65535:49152-65535/udp', '127.0.0.1:8080:80']}");

    assertThat(turn.getAnnotations().getLabelsMap())
        .containsEntry("swarmd.host-ip", "127.0.0.1:8080:80,[::1]:49152-65535:49152-65535/udp");
    assertThat(PortText.published(turn.getEndpoint().getPortsList())).isEqualTo("*:8080->80/tcp,*:49152-65535->49152-65535/udp");
  }

  @Test
  @Tag("compose-files-18")
  void portsOnOneAddressStayThere() throws IOException {
    ServiceSpec web = deployed("web: {image: nginx, ports: ['127.0.0.1:8080:80', '[::1]:53:53/udp', '0.0.0.0:90:90', '91:91']}");

    assertThat(web.getAnnotations().getLabelsMap()).containsEntry("swarmd.host-ip", "127.0.0.1:8080:80,[::1]:53:53/udp");
    assertThat(web.getEndpoint().getPortsList()).hasSize(4);
  }

  @ParameterizedTest
  @Tag("compose-files-20")
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
      "privileged: true                        | swarmd.privileged          | true",
      "devices: [/dev/dri, '/dev/a:/dev/b:r', x.com/toy=one] | swarmd.devices | /dev/dri,/dev/a:/dev/b:r,x.com/toy=one",
      "device_cgroup_rules: [c 1:3 mr]         | swarmd.device-cgroup-rules | c 1:3 mr",
      "gpus: all                               | swarmd.gpus                | all",
      "gpus: [{driver: nvidia, device_ids: ['0', '1']}] | swarmd.gpus       | \"device=0,1\",driver=nvidia",
      "deploy: {resources: {reservations: {devices: [{capabilities: [gpu, utility], count: 2}]}}} | swarmd.gpus"
          + " | 2,capabilities=utility",
      "runtime: runc                           | swarmd.runtime             | runc",
      "shm_size: 65536k                        | swarmd.shm-size            | 64m",
      "ipc: shareable                          | swarmd.ipc                 | shareable",
      "pid: host                               | swarmd.pid                 | host",
      "userns_mode: host                       | swarmd.userns-mode         | host",
      "uts: host                               | swarmd.uts                 | host",
      "cgroup: private                         | swarmd.cgroup              | private",
      "cgroup_parent: m.slice                  | swarmd.cgroup-parent       | m.slice",
      "domainname: example.com                 | swarmd.domainname          | example.com",
      "storage_opt: {size: 20G}                | swarmd.storage-opt         | size=20G",
      "annotations: {b: '1,2', a: x}           | swarmd.annotations         | a=x,\"b=1,2\"",
      "blkio_config: {weight: 300, device_read_bps: [{path: /dev/a, rate: 1k}]} | swarmd.blkio-config"
          + " | weight=300,device_read_bps=/dev/a:1024",
      "oom_kill_disable: true                  | swarmd.oom-kill-disable    | true",
      "cpuset: 0-1                             | swarmd.cpuset              | 0-1",
      "cpu_shares: 512                         | swarmd.cpu-shares          | 512",
      "cpu_period: 100000                      | swarmd.cpu-period          | 100000",
      "cpu_quota: 50000                        | swarmd.cpu-quota           | 50000",
      "cpu_rt_period: 1000                     | swarmd.cpu-rt-period       | 1000",
      "cpu_rt_runtime: 950                     | swarmd.cpu-rt-runtime      | 950",
      "cpu_count: 2                            | swarmd.cpu-count           | 2",
      "cpu_percent: 50                         | swarmd.cpu-percent         | 50",
      "volumes: ['/a:/b:z', '/c:/d']           | swarmd.selinux             | /b:z",
      "volumes: ['./new:/b', '/no:/c', '.:/d'] | swarmd.create-host-path    | /b",
      "{shm_size: 1g, deploy: {labels: {swarmd.shm-size: 2g}}} | swarmd.shm-size | 2g"})
  void attributesWithoutApiFieldBecomeLabels(String attribute, String label, String value) throws IOException {
    String more = attribute.startsWith("{") ? attribute.substring(1, attribute.length() - 1) : attribute;
    ServiceSpec web = withoutComposeDefaults(deployed("web: {image: nginx, " + more + "}"));

    assertThat(web.getAnnotations().getLabelsMap()).containsEntry(label, value).hasSize(3);
  }

  @Test
  void servicesOfOneFileShareGpusAsWithCompose() throws IOException {
    deployed("""
        web: {image: nginx, gpus: all}
        chat: {image: nginx, deploy: {resources: {reservations: {devices: [{capabilities: [gpu], driver: nvidia, count: 1}]}}}}
        own: {image: nginx, gpus: all, deploy: {labels: {swarmd.gpus: "1"}}}
        db: {image: postgres}
        """);

    assertThat(List.of("web", "chat", "own", "db")).map(name ->
            created().get("shop_" + name).getAnnotations().getLabelsOrDefault("swarmd.gpus", "none"))
        .containsExactly("device=all", "device=0,driver=nvidia", "1", "none");
  }

  @Test
  void dependenciesBecomeALabel() throws IOException {
    deployed("""
        web:
          image: nginx
          depends_on:
            db: {condition: service_healthy, restart: true}
            init: {condition: service_completed_successfully}
        db: {image: postgres}
        init: {image: busybox}
        """);

    assertThat(created().get("shop_web").getAnnotations().getLabelsMap()).containsEntry("swarmd.depends-on",
        "db:service_healthy:restart,init:service_completed_successfully");
    assertThat(created().get("shop_init").getReplicatedJob().getTotalCompletions()).isEqualTo(1);
    assertThat(created().get("shop_db").hasReplicated()).isTrue();
  }

  @Test
  @Tag("compose-files-19")
  void tmpfsIsAMountInMemory() throws IOException {
    Mount mount = deployed("web: {image: nginx, tmpfs: '/t:size=64m'}").getTask().getContainer().getMounts(0);

    assertThat(mount.getType()).isEqualTo(Mount.Type.TMPFS);
    assertThat(mount.getTarget()).isEqualTo("/t");
    assertThat(mount.getTmpfsOptions().getSizeBytes()).isEqualTo(64 << 20);
  }

  @Test
  @Tag("compose-files-25")
  @Tag("compose-files-26")
  @Tag("compose-files-27")
  void attributesOfOneMachineHaveTheirMeaningOnACluster() throws IOException {
    ServiceSpec web = deployed("""
        web: {image: nginx, container_name: www, restart: 'no', platform: linux/arm64, mem_limit: 10m,
              memswap_limit: 30m, scale: 2}
        other: {image: busybox, links: ['web:site']}
        """);

    assertThat(web.getTask().getNetworks(0).getAliasesList()).containsExactly("web", "www", "site");
    assertThat(web.getTask().getRestart().getCondition()).isEqualTo(RestartCondition.NONE);
    assertThat(web.getTask().getPlacement().getPlatforms(0).getArchitecture()).isEqualTo("arm64");
    assertThat(web.getTask().getResources().getSwapBytes().getValue()).isEqualTo(20 << 20);
    assertThat(web.getReplicated().getReplicas()).isEqualTo(2);
  }

  @Test
  void aServiceMayHaveNoNetwork() throws IOException {
    ServiceSpec web = deployed("web: {image: nginx, network_mode: none}");

    assertThat(web.getTask().getNetworksList()).isEmpty();
    assertThat(web.getAnnotations().getLabelsMap()).containsEntry("swarmd.network-mode", "none");
    assertThat(line.deploys.last().getNetworksList()).isEmpty();
  }

  @Test
  void volumesFromCopiesTheMountsOfTheOtherService() throws IOException {
    String file = Files.writeString(directory.resolve("compose.yaml"), """
        services:
          web: {image: nginx, volumes: ['/own:/both'], volumes_from: ['db:ro']}
          db: {image: postgres, volumes: ['data:/data', '/x:/both'], tmpfs: /t}
        volumes:
          data:
        """).toString();
    line.shows("stack", "deploy", "-d", "-c", file, "shop");

    assertThat(created().get("shop_web").getTask().getContainer().getMountsList())
        .extracting(Mount::getSource, Mount::getTarget, Mount::getReadonly)
        .containsExactly(tuple("/own", "/both", false), tuple("shop_data", "/data", true));
  }

  @Test
  void aBridgeBecomesAnOverlayNetworkWithAWarning() throws IOException {
    String file = Files.writeString(directory.resolve("compose.yaml"),
        "services: {web: {image: nginx, networks: [own]}}\nnetworks:\n  own:\n    driver: bridge\n").toString();
    line.shows("stack", "deploy", "-d", "-c", file, "shop");

    assertThat(line.err).isEqualTo("Warning: " + file + ":4: networks.own.driver is bridge, which connects the containers of one "
        + "machine only: the stack gets an overlay network; write overlay, or leave it out\n");
    assertThat(line.deploys.last().getNetworks(0).getDriverConfig().getName()).isEqualTo("overlay");
  }

  private String clusterVolume(String spec) throws IOException {
    return Files.writeString(directory.resolve("compose.yaml"), """
        services:
          web: {image: nginx, volumes: ['data:/data', {type: cluster, source: 'group:g', target: /g}]}
        secrets: {key: {file: compose.yaml}}
        volumes:
          data:
            driver: disks
            driver_opts: {kind: fast}
            labels: {a: b}
            x-cluster-spec:
        """ + spec.indent(6)).toString();
  }

  @Test
  @Tag("cluster-volumes-39")
  void createsClusterVolumesBeforeServices() throws IOException {
    String file = clusterVolume("""
        group: g
        access_mode: {scope: multi, sharing: onewriter, mount_volume: {fs_type: ext4, mount_flags: [noatime]}}
        accessibility_requirements: {requisite: [{segments: {zone: a}}]}
        capacity_range: {required_bytes: 1G}
        secrets: [{key: password, secret: key}]
        availability: pause
        """);

    assertThat(line.shows("stack", "deploy", "-d", "-c", file, "shop"))
        .endsWith("Creating secret shop_key\nCreating volume shop_data\nCreating service shop_web\n");
    VolumeSpec.Builder wanted = VolumeSpec.newBuilder();
    JsonFormat.parser().merge("""
        {"annotations": {"name": "shop_data", "labels": {"a": "b", "com.docker.stack.namespace": "shop"}}, "group": "g",
         "driver": {"name": "disks", "options": {"kind": "fast"}}, "availability": "PAUSE",
         "accessMode": {"scope": "MULTI_NODE", "sharing": "ONE_WRITER", "mount": {"fsType": "ext4", "mountFlags": ["noatime"]}},
         "secrets": [{"key": "password", "secret": "shop_key"}], "capacityRange": {"requiredBytes": "1073741824"},
         "AccessibilityRequirements": {"requisite": [{"segments": {"zone": "a"}}]}}""", wanted);
    assertThat(line.deploys.last().getVolumes(0)).isEqualTo(wanted.build());
    assertThat(created().get("shop_web").getTask().getContainer().getMountsList())
        .extracting(Mount::getType, Mount::getSource, Mount::getTarget)
        .containsExactly(tuple(Mount.Type.CLUSTER, "shop_data", "/data"), tuple(Mount.Type.CLUSTER, "group:g", "/g"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "acess_mode: {}               | acess_mode is unknown: did you mean access_mode?",
      "access_mode: {scope: many}   | access_mode.scope is many: write multi, single",
      "access_mode: multi           | access_mode must have attributes below it, not multi",
      "capacity_range: {limit_bytes: big} | capacity_range.limit_bytes is big: use a size such as 1G or 500M"})
  void reportsInvalidClusterVolume(String spec, String problem) throws IOException {
    String file = clusterVolume(spec);

    line.fails(file + ":10: volumes.data.x-cluster-spec." + problem, "stack", "deploy", "-d", "-c", file, "shop");
    assertThat(line.control.changes).isEmpty();
  }
}
