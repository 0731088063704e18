package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import com.google.protobuf.TextFormat.ParseException;
import io.swarmd.api.Config;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How each option changes a service's spec, in protobuf's text format. The results match docker 28.2. */
class ServiceOptionsTest {

  private static final String BLANK = "annotations { name: 'web' } replicated { replicas: 1 } "
      + "task { container { image: 'host' } restart { condition: ANY } }";

  private final CommandLineFixture line = new CommandLineFixture();

  @BeforeEach
  void objects() {
    for (String name : List.of("a", "b")) {
      Network.Builder network = Network.newBuilder().setId("id-" + name);
      network.getSpecBuilder().getAnnotationsBuilder().setName(name);
      line.control.networks.add(network.build());
      Secret.Builder secret = Secret.newBuilder().setId("id-" + name);
      secret.getSpecBuilder().getAnnotationsBuilder().setName(name);
      line.control.secrets.add(secret.build());
      Config.Builder config = Config.newBuilder().setId("id-" + name);
      config.getSpecBuilder().getAnnotationsBuilder().setName(name);
      line.control.configs.add(config.build());
    }
  }

  @AfterEach
  void close() {
    line.close();
  }

  /** Splits at blanks; a plus sign becomes a blank within a word. */
  private static String[] words(String typed, String... more) {
    List<String> words = new ArrayList<>(Arrays.asList(more));
    Arrays.stream(typed.split(" ")).map(word -> word.replace('+', ' ')).forEach(words::add);
    return words.toArray(String[]::new);
  }

  private ServiceSpec created(String flags) {
    line.shows(words(flags, "service", "create", "--name", "web", "--image", "host"));
    return ((CreateServiceRequest) line.control.changes.getLast()).getSpec();
  }

  private static ServiceSpec spec(String more) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    try {
      TextFormat.merge(BLANK, spec);
      TextFormat.merge(more, spec);
    } catch (ParseException wrongInTheTest) {
      throw new IllegalArgumentException(more, wrongInTheTest);
    }
    return spec.build();
  }

  private static ServiceSpec container(String more) {
    return spec("task { container { " + more + " } }");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "-p 80:90 | endpoint { ports { target_port: 90 published_port: 80 } }",
      "-p 80 | endpoint { ports { target_port: 80 } }",
      "-p 80-81:90-91/udp | endpoint { ports { protocol: UDP target_port: 90 published_port: 80 } "
          + "ports { protocol: UDP target_port: 91 published_port: 81 } }",
      "--publish published=80,target=90,protocol=sctp,mode=host "
          + "| endpoint { ports { protocol: SCTP target_port: 90 published_port: 80 publish_mode: HOST } }",
      "--ports web:90:80 -p 81:91 | endpoint { ports { name: 'web' target_port: 90 published_port: 80 "
          + "publish_mode: HOST } ports { target_port: 91 published_port: 81 } }",
      "--publish Published=80,Target=90,Protocol=UDP,Mode=Host "
          + "| endpoint { ports { protocol: UDP target_port: 90 published_port: 80 publish_mode: HOST } }",
      "--endpoint-mode dnsrr | endpoint { mode: DNSRR }",
      "--endpoint-mode DNSRR | endpoint { mode: DNSRR }",
      "--network a --network name=b,alias=x,alias=y,driver-opt=K=v | task { networks { target: 'id-a' } "
          + "networks { target: 'id-b' aliases: ['x', 'y'] driver_attachment_opts { key: 'k' value: 'v' } } }",
      "--placement-pref spread=node.labels.zone "
          + "| task { placement { preferences { spread { spread_descriptor: 'node.labels.zone' } } } }",
      "--limit-cpu 0.5 --limit-memory 64m "
          + "| task { resources { limits { nano_cpus: 500000000 memory_bytes: 67108864 } } }",
      "--reserve-cpu .25 --reserve-memory 1g "
          + "| task { resources { reservations { nano_cpus: 250000000 memory_bytes: 1073741824 } } }",
      "--generic-resource gpu=2 "
          + "| task { resources { reservations { generic { discrete_resource_spec { kind: 'gpu' value: 2 } } } } }",
      "--memory-swap 1g --memory-swappiness 0 "
          + "| task { resources { swap_bytes { value: 1073741824 } memory_swappiness { value: 0 } } }",
      "--update-monitor 2s --update-max-failure-ratio 0.25 --update-failure-action rollback --update-order start-first "
          + "| update { parallelism: 1 monitor { seconds: 2 } max_failure_ratio: 0.25 failure_action: ROLLBACK "
          + "order: START_FIRST }",
      "--update-delay 2s | update { delay { seconds: 2 } }",
      "--rollback-monitor 2s --rollback-parallelism 0 | rollback { parallelism: 0 monitor { seconds: 2 } }",
      "--restart-condition on-failure | task { restart { condition: ON_FAILURE } }",
      "--label a=1,b=2 | annotations { labels { key: 'a' value: '1' } labels { key: 'b' value: '2' } }"})
  void serviceOptions(String flags, String expected) {
    assertThat(created(flags)).isEqualTo(spec(expected));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "--user 1:2 --workdir /x --group 5 --group b | user: '1:2' dir: '/x' groups: ['5', 'b']",
      "--entrypoint sh+-c+\"a+b\" | command: ['sh', '-c', 'a b']",
      "--read-only --stop-signal SIGINT --stop-grace-period 5s "
          + "| read_only: true stop_signal: 'SIGINT' stop_grace_period { seconds: 5 }",
      "--isolation hyperv | isolation: ISOLATION_HYPERV",
      "--isolation HyperV | isolation: ISOLATION_HYPERV",
      "--container-label a=1,2 --container-label b | labels { key: 'a' value: '1,2' } labels { key: 'b' value: '' }",
      "--sysctl net.core.somaxconn=9 | sysctls { key: 'net.core.somaxconn' value: '9' }",
      "--cap-add net_admin --cap-add CAP_CHOWN --cap-drop all "
          + "| capability_add: ['CAP_NET_ADMIN', 'CAP_CHOWN'] capability_drop: 'ALL'",
      "--cap-drop chown --cap-add chown | capability_add: 'CAP_CHOWN'",
      "--limit-pids 5 --ulimit nofile=1:2 | pidsLimit: 5 ulimits { name: 'nofile' soft: 1 hard: 2 }",
      "--dns 1.1.1.1 --dns-option ndots:1 --dns-search a.b "
          + "| dns_config { nameservers: '1.1.1.1' options: 'ndots:1' search: 'a.b' }",
      "--host a:1.2.3.4 --host b:::1 --host c=[::1] --host d:host-gateway "
          + "| hosts: ['1.2.3.4 a', '::1 b', '::1 c', 'host-gateway d']",
      "--health-cmd curl+x --health-interval 5s --health-timeout 1s --health-retries 3 --health-start-period 4s "
          + "--health-start-interval 2s | healthcheck { test: ['CMD-SHELL', 'curl x'] interval { seconds: 5 } "
          + "timeout { seconds: 1 } retries: 3 start_period { seconds: 4 } start_interval { seconds: 2 } }",
      "--no-healthcheck | healthcheck { test: 'NONE' }",
      "--secret a:x --secret source=b,target=y,uid=1,gid=2,mode=0400 "
          + "| secrets { secret_id: 'id-a' secret_name: 'a' file { name: 'x' uid: '0' gid: '0' mode: 292 } } "
          + "secrets { secret_id: 'id-b' secret_name: 'b' file { name: 'y' uid: '1' gid: '2' mode: 256 } }",
      "--config source=a | configs { config_id: 'id-a' config_name: 'a' "
          + "file { name: 'a' uid: '0' gid: '0' mode: 292 } }",
      "--credential-spec file://x | privileges { credential_spec { file: 'x' } }",
      "--credential-spec config://a | privileges { credential_spec { config: 'id-a' } } "
          + "configs { config_id: 'id-a' config_name: 'a' runtime {} }"})
  void containerOptions(String flags, String expected) {
    assertThat(created(flags)).isEqualTo(container(expected));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "target=/b | type: VOLUME target: '/b'",
      "type=bind,src=/a,dst=/b,ro | type: BIND source: '/a' target: '/b' readonly: true",
      "type=bind,source=/a,target=/b,bind-propagation=rshared,consistency=cached "
          + "| type: BIND source: '/a' target: '/b' consistency: CACHED bind_options { propagation: RSHARED }",
      "type=bind,source=/a,target=/b,bind-recursive=disabled,bind-create-src "
          + "| type: BIND source: '/a' target: '/b' bind_options { nonrecursive: true createmountpoint: true }",
      "type=bind,source=/a,target=/b,readonly,bind-recursive=writable "
          + "| type: BIND source: '/a' target: '/b' readonly: true bind_options { readonlynonrecursive: true }",
      "source=v,target=/b,volume-nocopy,volume-subpath=x/y,volume-label=a=1,volume-driver=d,\"volume-opt=o=a,b\" "
          + "| type: VOLUME source: 'v' target: '/b' volume_options { nocopy: true subpath: 'x/y' "
          + "labels { key: 'a' value: '1' } driver_config { name: 'd' options { key: 'o' value: 'a,b' } } }",
      "type=tmpfs,target=/b,tmpfs-size=1m,tmpfs-mode=1700 "
          + "| type: TMPFS target: '/b' tmpfs_options { size_bytes: 1048576 mode: 960 }",
      "type=npipe,source=x,target=/b | type: NPIPE source: 'x' target: '/b'"})
  void mountOptions(String mount, String expected) {
    assertThat(created("--mount " + mount)).isEqualTo(container("mounts { " + expected + " }"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "--env A=1,B=2,C=3 | --env-rm B --env-add A=9,8 --env-add D=4 | env: ['A=9,8', 'C=3', 'D=4']",
      "--container-label a=1 | --container-label-rm a --container-label-add b=2 | labels { key: 'b' value: '2' }",
      "--group 5 --group 6 | --group-rm 5 --group-add 7 | groups: ['6', '7']",
      "--mount target=/a --mount target=/b | --mount-rm /a --mount-add type=tmpfs,target=/b "
          + "| mounts { type: TMPFS target: '/b' }",
      "--secret a --secret b | --secret-rm a | secrets { secret_id: 'id-b' secret_name: 'b' "
          + "file { name: 'b' uid: '0' gid: '0' mode: 292 } }",
      "--config a | --config-rm a --config-add b:x | configs { config_id: 'id-b' config_name: 'b' "
          + "file { name: 'x' uid: '0' gid: '0' mode: 292 } }",
      "--host a:1.1.1.1 --host b:2.2.2.2 | --host-rm a --host-add c:3.3.3.3 | hosts: ['2.2.2.2 b', '3.3.3.3 c']",
      "--host a:1.1.1.1 --host a:2.2.2.2 | --host-rm a:1.1.1.1 | hosts: '2.2.2.2 a'",
      "--dns 1.1.1.1 --dns-search a | --dns-rm 1.1.1.1 --dns-add 2.2.2.2 --dns-search-rm a --dns-option-add x:1 "
          + "| dns_config { nameservers: '2.2.2.2' options: 'x:1' }",
      "--sysctl a=1 | --sysctl-add a=2 --sysctl-add b=3 "
          + "| sysctls { key: 'a' value: '2' } sysctls { key: 'b' value: '3' }",
      "--ulimit nofile=1:2,nproc=5 | --ulimit-rm nproc --ulimit-add nofile=3 "
          + "| ulimits { name: 'nofile' soft: 3 hard: 3 }",
      "--cap-add net_admin --cap-drop chown | --cap-add chown --cap-drop net_admin | tty: false",
      "--cap-add net_admin | --cap-add reset --cap-add net_raw | capability_add: 'CAP_NET_RAW'",
      "--no-healthcheck | --health-cmd x | healthcheck { test: ['CMD-SHELL', 'x'] }",
      "--credential-spec config://a | --credential-spec registry://x "
          + "| privileges { credential_spec { registry: 'x' } }"})
  void containerListsChangeItemByItem(String before, String flags, String expected) {
    assertThat(updated(before, flags)).isEqualTo(container(expected));
  }

  private ServiceSpec updated(String before, String flags) {
    line.control.services.add(Service.newBuilder().setId("s").setSpec(created(before)).build());
    line.shows(words(flags, "service", "update", "s"));
    return ((UpdateServiceRequest) line.control.changes.getLast()).getSpec();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "-p 80:80 -p 81:81 | --publish-rm 80 --publish-add 8080:80 | endpoint { "
          + "ports { target_port: 81 published_port: 81 } ports { target_port: 80 published_port: 8080 } }",
      "--constraint a==b | --constraint-rm a==b --constraint-add c==d | task { placement { constraints: 'c==d' } }",
      "--placement-pref spread=x | --placement-pref-rm spread=x --placement-pref-add spread=y "
          + "| task { placement { preferences { spread { spread_descriptor: 'y' } } } }",
      "--network a | --network-rm a --network-add b | task { networks { target: 'id-b' } }",
      "--generic-resource gpu=2 | --generic-resource-add gpu=3 "
          + "| task { resources { reservations { generic { discrete_resource_spec { kind: 'gpu' value: 3 } } } } }",
      "--label a=1 | --label-rm a --label-add b=2,3 | annotations { labels { key: 'b' value: '2,3' } }"})
  void serviceListsChangeItemByItem(String before, String flags, String expected) {
    assertThat(updated(before, flags)).isEqualTo(spec(expected));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "--publish 1.2.3.4:80:80 | hostip is not supported",
      "--publish 80:x | invalid containerPort: x",
      "--publish 70000:3 | invalid hostPort: 70000",
      "--publish 80/ip | invalid proto: ip (must be tcp, udp or sctp)",
      "--publish mode=x,target=3 | invalid publish mode value (x): must be either 'ingress' or 'host'",
      "--publish published=3 | missing mandatory field 'target'",
      "--mount type=foo,target=/b "
          + "| invalid value for type: foo (must be one of bind, volume, tmpfs, npipe, cluster)",
      "--mount type=bind,source=/a | target is required",
      "--mount foo | invalid field 'foo' must be a key=value pair",
      "--mount foo=1,target=/b | unexpected key 'foo' in 'foo=1'",
      "--mount type=bind,source=/a,target=/b,volume-nocopy | cannot mix 'volume-*' options with mount type 'bind'",
      "--mount type=tmpfs,target=/b,tmpfs-size=x | invalid value for tmpfs-size: x (must be a size such as 64m)",
      "--mount type=bind,source=/a,target=/b,bind-recursive=readonly "
          + "| option 'bind-recursive=readonly' requires 'readonly' too",
      "--secret source=a,mode=x | invalid mode specified: x (must be an octal number such as 0444)",
      "--secret target=x | source is required",
      "--network alias=a | network name/id is not specified",
      "--network name=a,foo=1 | invalid field key foo: must be name, alias or driver-opt",
      "--dns x | IP address is not correctly formatted: x",
      "--host a:x | invalid IP address in add-host: \"x\"",
      "--placement-pref pack=a | unsupported placement preference pack (only spread is supported)",
      "--limit-cpu x | invalid cpu: x",
      "--limit-memory x | invalid size: 'x'",
      "--endpoint-mode x | must be vip or dnsrr",
      "--isolation x | must be default, process or hyperv",
      "--update-failure-action x | must be one of pause, continue, rollback",
      "--rollback-failure-action rollback | must be one of pause, continue",
      "--update-max-failure-ratio 2 | must be a number from 0 to 1",
      "--entrypoint \"a | the quote \" is not closed",
      "--credential-spec x | invalid credential spec: value must be prefixed with \"config://\", \"file://\", or "
          + "\"registry://\""})
  void invalidValuesNameTheirFlag(String typed, String fault) {
    String flag = typed.split(" ")[0];
    String spoken = flag.equals("--publish") ? "-p, --publish" : flag;
    line.fails("invalid argument \"" + typed.split(" ")[1] + "\" for \"" + spoken + "\" flag: " + fault,
        words(typed, "service", "create", "--name", "x", "--image", "y"));
    assertThat(line.control.changes).isEmpty();
  }
}
