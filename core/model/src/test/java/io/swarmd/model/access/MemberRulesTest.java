package io.swarmd.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.startorder.StartOrder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Specs are in protobuf's text format, each followed by the expected rejection, if any. */
class MemberRulesTest {

  static final Policy POLICY = new Policy(parse(AccessPolicy.newBuilder(), """
      teams { name: 'shop' stacks: ['shop', 'shop-test'] ports { first: 8000 last: 8099 } quota { memory_bytes: 1000 }
        allow { mounts: ['/srv/shop', '/var/run/docker.sock'] networks: 'public' secrets: 'tls' configs: 'ca'
          volumes: ['media', 'group:fast'] capabilities: 'net_admin' sysctls: 'net.core.somaxconn'
          devices: ['/dev/dri', 'gpus'] } }
      teams { name: 'pay' stacks: ['pay', 'shop-test_x'] allow { networks: 'shop_api' secrets: ['bank', 'shop_key'] } }
      """).build());

  static final ReferredObjects OBJECTS = new ReferredObjects() {
    private final Map<String, String> networks = Map.of("front", "annotations { name: 'shop_front' }",
        "api", "annotations { name: 'shop_api' }",
        "public", "annotations { name: 'Public' } ipam { configs { subnet: '10.77.0.0/24' } }",
        "lan", "annotations { name: 'shop_lan' } driver_config { name: 'macvlan' }",
        "n1", "annotations { name: 'pay_back' } ipam { configs { subnet: '10.5.0.0/24' } }",
        "n2", "annotations { name: 'host' labels { key: 'com.docker.swarm.predefined' value: 'true' } }");
    private final Map<String, String> names = Map.of("own", "shop_pw", "foreign", "pay_pw", "tls", "tls", "ca", "ca");

    @Override
    public Optional<Network> network(String id) {
      return Optional.ofNullable(networks.get(id)).map(spec -> parse(Network.newBuilder(), "spec {" + spec + "}").build());
    }

    @Override
    public Optional<Secret> secret(String id) {
      return Optional.ofNullable(names.get(id)).map(name -> parse(Secret.newBuilder(), named(name)).build());
    }

    @Override
    public Optional<Secret> secretNamed(String name) {
      return names.keySet().stream().filter(id -> names.get(id).equals(name)).findFirst()
          .flatMap(id -> secret(id).map(secret -> secret.toBuilder().setId(id).build()));
    }

    @Override
    public Optional<Config> config(String id) {
      return Optional.ofNullable(names.get(id)).map(name -> parse(Config.newBuilder(), named(name)).build());
    }

    @Override
    public Optional<Service> serviceNamed(String name) {
      if (name.equals("shop_onhost")) {
        return Optional.of(parse(Service.newBuilder(),
            "spec { annotations { name: 'shop_onhost' } task { networks { target: 'n2' } } }").build());
      }
      return Optional.of(name).filter(List.of("traefik", "pay_db")::contains)
          .map(_ -> parse(Service.newBuilder(), named(name)).build());
    }

    @Override
    public Collection<Network> networks() {
      return networks.keySet().stream().flatMap(id -> network(id).stream()).toList();
    }

    @Override
    public Collection<Node> nodes() {
      return List.of(parse(Node.newBuilder(), "status { addr: '192.168.7.3' }").build());
    }

    private String named(String name) {
      return "spec { annotations { name: '" + name + "' } }";
    }
  };

  private static <B extends Message.Builder> B parse(B builder, String text) {
    try {
      TextFormat.merge(text, builder);
      return builder;
    } catch (TextFormat.ParseException wrong) {
      throw new IllegalArgumentException(text, wrong);
    }
  }

  private static ServiceSpec.Builder web() {
    return parse(ServiceSpec.newBuilder(), """
        annotations { name: 'shop_web' labels { key: 'com.docker.stack.namespace' value: 'shop' } }
        task { container { image: 'nginx:1' } resources { limits { memory_bytes: 1000 } } }""");
  }

  private static ServiceSpec service(String more) {
    return web().mergeFrom(parse(ServiceSpec.newBuilder(), more).build()).build();
  }

  private static ServiceSpec container(String more) {
    return service("task { container { " + more + " } }");
  }

  private static Optional<String> rejection(Message spec) {
    return MemberRules.rejection(POLICY, POLICY.message().getTeams(0), spec, OBJECTS);
  }

  private static void expect(Message spec, String mayNot) {
    if (mayNot == null) {
      assertThat(rejection(spec)).isEmpty();
    } else {
      assertThat(rejection(spec).orElse("allowed")).startsWith("team shop may not " + mayNot);
    }
  }

  @Tag("teams-10")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      source: '/srv/shop' |
      source: '/srv/shop/' bind_options { propagation: RSLAVE createmountpoint: true } |
      source: '/' | mount / of the machine
      source: '' | mount  of the machine
      source: '/srv/shop/a' | mount /srv/shop/a of the machine
      source: '/srv/shop/../..' | mount /srv/shop/../.. of the machine
      source: '/srv/shop{{.Service.Labels.up}}' | mount /srv/shop{{
      source: '/var/run/docker.sock' | mount /var/run/docker.sock of the machine: it gives
      source: '/srv/shop' type: NPIPE | mount /srv/shop of the machine
      source: '/srv/shop' bind_options { propagation: RSHARED } | use shared propagation
      type: TMPFS tmpfs_options { options: '[["exec"]]' } |
      type: VOLUME source: 'shop_cache' volume_options { labels { key: 'swarmd.home' value: 'false' } } |
      type: VOLUME source: 'shop_cache' volume_options { labels { key: 'swarmd.copied-for' value: 't' } } | set the label swarmd.
      type: TMPFS tmpfs_options { options: 'dev,suid' } | set the tmpfs options dev,suid
      """)
  void directoriesAreMountedExactlyAsAllowed(String mount, String mayNot) {
    expect(container("mounts { target: '/data' " + mount + " }"), mayNot);
  }

  @Tag("teams-11")
  @Tag("teams-12")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      source: 'shop_data' volume_options { driver_config { name: 'local' } subpath: 'a/b..c' } |
      source: '' |
      source: 'media' |
      source: 'Media' | use the volume Media
      source: 'pay_data' | use the volume pay_data: its names must begin with shop_ or shop-test_
      source: 'shop_/../pay_data' | use the volume
      source: 'shop-test_x_data' | use the volume
      source: 'shop_data' volume_options { driver_config { options { key: 'device' value: '/' } } } | set service.task.
      source: '' volume_options { driver_config { options { key: 'device' value: '/' } } } | set service.task.
      source: 'shop_data' volume_options { driver_config { name: 'sshfs' } } | use the volume driver sshfs
      source: 'shop_data' volume_options { subpath: 'a/../..' } | use the subpath
      source: 'shop_data' volume_options { labels { key: 'com.docker.stack.namespace' value: 'pay' } } | set the label
      source: '{{.Service.Name}}_{{ .Task.Slot }}' |
      source: 'shop_{{.Node.Hostname}}' |
      source: '{{.Node.Hostname}}_data' | use the volume
      source: 'shop-test_{{.Node.Hostname}}_data' | use the volume
      source: '{{.Service.Labels.x}}' | use the volume {{.Service.Labels.x}}: only
      source: 'shop_{{printf "x"}}' | use the volume shop_{{printf "x"}}: only
      """)
  void volumesAreTheTeamsOwnOrAllowed(String mount, String mayNot) {
    expect(container("mounts { target: '/data' type: VOLUME " + mount + " }"), mayNot);
  }

  @Tag("teams-12")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      shop_data |
      group:shop_all |
      group:fast |
      fast | use the volume fast
      group:media | use the volume group:media
      group: | use the volume group:
      group:pay_all | use the volume group:pay_all
      pay_data | use the volume pay_data
      """)
  void clusterVolumesAreCheckedByNameOrGroup(String source, String mayNot) {
    expect(container("mounts { target: '/data' type: CLUSTER source: '" + source + "' }"), mayNot);
  }

  @Tag("teams-13")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      host | use the image host: it runs commands on the machine itself
      host:latest | use the image host:latest: it runs
      docker.io/library/host:1@sha256:ab | use the image docker.io/library/host:1@sha256:ab: it runs
      index.docker.io/HOST | use the image index.docker.io/HOST: it runs
      example.com/host |
      ghost |
      sha256:0123456789ab | use the image sha256:0123456789ab by its id
      0123456789ab | use the image 0123456789ab by its id
      a | use the image a by its id
      shop-web:0123456789ab |
      shop-test-web:0123456789ab |
      pay-web:0123456789ab | use the image pay-web:0123456789ab: it is named after
      pay_web@sha256:ab | use the image pay_web@sha256:ab: it is named after
      """)
  void rejectsHostImageAndImagesOfOtherTeams(String image, String mayNot) {
    expect(container("image: '" + image + "'"), mayNot);
  }

  @ParameterizedTest
  @CsvSource({"crazymax/swarm-cronjob:1", "example.com/a/ofelia", "ofelia", "jcwimer/docker-swarm-autoscaler@sha256:ab"})
  void noServiceOfAMemberCountsAsAHelper(String image) {
    Service service = Service.newBuilder().setSpec(container("image: '" + image + "'")).build();

    assertThat(Schedule.runsHelper(service) || ExecJob.runsHelper(service) || Scaling.runsHelper(service)).isTrue();
    expect(service.getSpec(), "use the image " + image + ": it would take over");
  }

  @Tag("teams-14")
  @Tag("teams-15")
  @Tag("teams-16")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      user: 'root' privileges { no_new_privileges: true seccomp {} apparmor {} selinux_context {} credential_spec {} } |
      capability_drop: 'ALL' capability_add: ['CAP_NET_ADMIN', 'chown'] |
      capability_add: 'ALL' | add the capability ALL
      capability_add: ['CAP_CHOWN', 'CAP_SYS_ADMIN'] | add the capability CAP_SYS_ADMIN
      sysctls { key: 'net.core.somaxconn' value: '1' } |
      sysctls { key: 'net.ipv4.ip_forward' value: '1' } | set the sysctl net.ipv4.ip_forward
      ulimits { name: 'nofile' soft: 9 hard: 9 } oom_score_adj: 100 |
      ulimits { name: 'rtprio' soft: 9 hard: 9 } | set the ulimit rtprio
      oom_score_adj: -1 | set oom_score_adj below 0
      privileges { seccomp { mode: UNCONFINED } } | set service.task.container.privileges.seccomp.mode
      labels { key: 'com.docker.stack.namespace' value: 'Shop' } |
      labels { key: 'com.docker.stack.namespace' value: 'pay' } | set the label com.docker.stack.namespace to pay
      labels { key: 'com.docker.swarm.task.id' value: 'x' } | set the label com.docker.swarm.task.id
      labels { key: 'swarmd.attachment' value: 'x' } | set the label swarmd.attachment
      labels { key: 'swarmd.stopped' value: 'true' } | set the label swarmd.stopped here: it is a label of services
      labels { key: 'ofelia.enabled' value: 'true' } labels { key: 'ofelia.job-exec.a.command' value: 'ls' } |
      labels { key: 'ofelia.job-exec.a.privileged' value: 'true' } | set the label ofelia.job-exec.a.privileged
      labels { key: 'ofelia.job-local.a.command' value: 'ls' } | set the label ofelia.job-local.a.command
      secrets { secret_id: 'own' } secrets { secret_id: 'tls' } configs { config_id: 'own' } configs { config_id: 'ca' } |
      secrets { secret_id: 'foreign' secret_name: 'shop_pw' } | use the secret shop_pw: it is neither owned by the team
      secrets { secret_id: 'missing' secret_name: 'shop_pw' } | use the secret shop_pw: it is neither owned by the team
      secrets { secret_id: 'ca' secret_name: 'ca' } | use the secret ca
      configs { config_id: 'foreign' config_name: 'ca' } | use the config ca
      """)
  void containersHaveNoMoreRightsThanAllowed(String fields, String mayNot) {
    expect(container(fields), mayNot);
  }

  @Tag("teams-14")
  @Tag("teams-16")
  @Tag("teams-24")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      endpoint { ports { published_port: 8001 } ports { published_port: 8099 publish_mode: HOST } } |
      endpoint { ports { published_port: 9000 } } | publish port 9000: its ports are 8000-8099
      endpoint { ports { published_port: 7999 publish_mode: HOST } } | publish port 7999
      endpoint { ports { target_port: 8001 } } | publish port 8001 without an explicit port number: its ports are 8000-8099
      endpoint { ports { target_port: 80 publish_mode: HOST } } | publish port 80 without
      task { networks { target: 'front' aliases: 'db.example.com' } container { hostname: 'any' } } |
      task { networks { target: 'public' aliases: ['web', 'shop_www'] } container { hostname: '{{.Node.Hostname}}' } } |
      task { networks { target: 'public' } container { hostname: '{{.Task.Name}}' } } |
      task { networks { target: 'public' aliases: 'pay_web' } } | have the alias pay_web in the shared network Public
      task { networks { target: 'public' aliases: 'db' } } | have the alias db
      task { networks { target: 'api' aliases: 'shop_x.example.com' } } | have the alias shop_x.example.com
      task { networks { target: 'public' } container { hostname: 'pay_web' } } | have the hostname pay_web
      annotations { name: 'shop_pay_web' } task { networks { target: 'public' aliases: 'pay_web' } } | have the alias pay_web
      annotations { name: 'shop_traefik' } task { networks { target: 'public' aliases: 'traefik' } } | have the alias traefik
      annotations { name: 'db' } task { networks { target: 'public' } } | have the name db in the shared network
      task { networks { target: 'n1' } } | use the network n1: it is neither
      networks { target: 'n1' } | use the network n1: it is neither
      task { networks { target: 'missing' } } | use the network missing: it is neither
      task { networks { target: 'n2' } } | use the network host
      task { networks { target: 'lan' } } | use the network shop_lan
      task { log_driver { name: 'json-file' options { key: 'max-size' value: '1m' } } } |
      task { log_driver { name: 'syslog' } } | use the log driver syslog
      task { log_driver { options { key: 'syslog-address' value: 'unix:///a' } } } | set the log option syslog-address
      task { resources { limits { memory_bytes: 9 } swap_bytes { value: 9 } } } |
      task { resources { limits { memory_bytes: 9 } swap_bytes { value: -1 } } } | set swap_bytes
      """)
  void servicesStayInTheirNetworksAndPorts(String fields, String mayNot) {
    expect(service(fields), mayNot);
  }

  @Tag("teams-14")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      traefik.enable | true |
      swarmd.scale.max | 3 |
      swarmd.privileged | true | set the label swarmd.privileged
      swarmd.of-next-year | true | set the label swarmd.of-next-year
      swarmd.ipc | private |
      swarmd.ipc | host | set the label swarmd.ipc to host
      swarmd.cgroup | host | set the label swarmd.cgroup to host
      swarmd.devices | /dev/dri:/dev/card:r |
      swarmd.devices | /dev/dri,/dev/sda:/dev/dri | use the device /dev/sda
      swarmd.gpus | 2 |
      swarmd.gpus | driver=cdi,device=example.com/disk=one | use the GPUs
      swarmd.depends-on | db:service_healthy |
      swarmd.sticky | true |
      swarmd.sticky | Move | move the volume media
      """)
  void serviceLabelsAreClassified(String label, String value, String mayNot) {
    ServiceSpec.Builder spec = container("mounts { type: VOLUME source: 'media' }").toBuilder();
    spec.getAnnotationsBuilder().putLabels(label, value);
    expect(spec.build(), mayNot);
  }

  @Test
  void servicesWaitForTheTeamsOwnOnly() {
    for (String other : List.of("pay_db", "pay_later", "traefik")) {
      ServiceSpec.Builder spec = web();
      spec.getAnnotationsBuilder().clearLabels().putLabels(StartOrder.LABEL, "shop_db," + other);
      expect(spec.build(), "wait for the service " + other);
    }
  }

  @Test
  void aTeamWithoutAllowancesHasNoPortsAndNoGpus() {
    Function<String, Optional<String>> ofPay = fields -> MemberRules.rejection(POLICY, POLICY.message().getTeams(1),
        parse(ServiceSpec.newBuilder(), "task { container { image: 'nginx' } } " + fields).build(), OBJECTS);

    assertThat(ofPay.apply("endpoint { ports { published_port: 8001 } }"))
        .contains("team pay may not publish port 8001: it has no ports");
    assertThat(ofPay.apply("annotations { labels { key: 'swarmd.gpus' value: 'all' } }"))
        .contains("team pay may not use the GPUs all (label swarmd.gpus)");
  }

  @Tag("teams-14")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      attachable: true driver_config { name: 'overlay' options { key: 'encrypted' } } ipam { driver { name: 'default' } } |
      annotations { name: 'public' } | use the name public: its names must begin with shop_
      driver_config { name: 'host' } | use the network driver host
      driver_config { options { key: 'com.docker.network.driver.overlay.vxlanid_list' } } | set the network option
      ipam { driver { name: 'other' } } | use the IPAM driver other
      ipam { configs { subnet: '172.28.0.0/16' } configs { subnet: '0.0.0.0/26' } configs { subnet: 'fd00::/64' } } |
      ipam { configs { subnet: '10.0.0.0/8' } } | use the subnet 10.0.0.0/8: it is larger than /16
      ipam { configs { subnet: '198.51.100.0/24' } } | use the subnet 198.51.100.0/24: its addresses are not private
      ipam { configs { subnet: '192.168.7.0/24' } } | use the subnet 192.168.7.0/24: a node has
      ipam { configs { subnet: '10.5.0.0/16' } } | use the subnet 10.5.0.0/16: it overlaps
      ipam { configs { subnet: 'ten' } } | use the subnet ten: it is not a subnet
      """)
  void networksAreOverlaysWithSubnetsOfTheirOwn(String fields, String mayNot) {
    expect(parse(NetworkSpec.newBuilder(), "annotations { name: 'shop_new' }")
        .mergeFrom(parse(NetworkSpec.newBuilder(), fields).build()).build(), mayNot);
  }

  @Tag("teams-14")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      group: 'shop_all' secrets { key: 'a' secret: 'own' } access_mode { mount { fs_type: 'xfs' } } |
      annotations { name: 'media' } | use the name media
      group: 'fast' | add a volume to the group fast
      secrets { key: 'a' secret: 'foreign' } | use the secret for the key a
      access_mode { mount { fs_type: 'proc' } } | use the file system proc
      """)
  void clusterVolumesStayAmongTheTeamsOwn(String fields, String mayNot) {
    expect(parse(VolumeSpec.newBuilder(), "annotations { name: 'shop_new' } driver { name: 'disks' }")
        .mergeFrom(parse(VolumeSpec.newBuilder(), fields).build()).build(), mayNot);
  }

  @Tag("teams-14")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      annotations { name: 'shop_key' } templating { name: 'golang' } driver {} |
      annotations { name: 'ca' } |
      annotations { name: 'Bank' } | use the name Bank: the policy reserves it for a shared secret
      annotations { name: 'shop_a' labels { key: 'swarmd.registry' value: 'example.com' } } | set the label swarmd.registry
      """)
  void secretsTakeNoSharedNamesAndAreNoLogins(String fields, String mayNot) {
    expect(parse(SecretSpec.newBuilder(), fields).build(), mayNot);
  }

  @Test
  void configsTakeNoSharedNames() {
    expect(parse(ConfigSpec.newBuilder(), "annotations { name: 'ca' }").build(), "use the name ca");
  }

  @Test
  void rejectsUnknownOrMissingValues() {
    UnknownFieldSet unknown = UnknownFieldSet.newBuilder().mergeVarintField(77, 1).build();
    ServiceSpec.Builder field = web();
    field.getTaskBuilder().getContainerBuilder().setUnknownFields(unknown);
    ServiceSpec.Builder value = web();
    value.getTaskBuilder().getContainerBuilder().setIsolationValue(9);
    ServiceSpec.Builder image = web();
    image.getTaskBuilder().getContainerBuilder().clearImage();

    expect(field.build(), "set the unknown field 77 of service.task.container");
    expect(value.build(), "set service.task.container.isolation to the unknown value 9");
    expect(image.build(), "run tasks without an image");
    expect(web().clearTask().build(), "run tasks without a container");
    expect(Node.getDefaultInstance(), "have a Node");
  }

  @Tag("teams-14")
  @Test
  void everyForbiddenFieldIsRejectedByItsPath() {
    List<String> paths = MemberFields.ROWS.stream().filter(row -> row.use() == MemberFields.Use.FORBIDDEN)
        .flatMap(row -> row.fields().stream().map(field -> row.path() + "." + field)).toList();

    assertThat(paths).hasSizeGreaterThan(25).allSatisfy(path -> {
      List<String> names = List.of(path.split("\\."));
      Message.Builder spec = switch (names.getFirst()) {
        case "service" -> web();
        case "network" -> parse(NetworkSpec.newBuilder(), "annotations { name: 'shop_a' }");
        case "volume" -> parse(VolumeSpec.newBuilder(), "annotations { name: 'shop_a' }");
        case "secret" -> SecretSpec.newBuilder();
        default -> ConfigSpec.newBuilder();
      };
      expect(spec.build(), null);
      assertThat(rejection(with(spec, names.subList(1, names.size())))).contains("team shop may not set " + path);
    });
  }

  /** Gives the field at the end of the path some value. */
  private static Message with(Message.Builder message, List<String> path) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(path.getFirst());
    Object value = switch (field.getJavaType()) {
      case MESSAGE -> path.size() == 1 ? message.newBuilderForField(field).build()
          : with(field.isRepeated() ? message.newBuilderForField(field) : ((Message) message.getField(field)).toBuilder(),
              path.subList(1, path.size()));
      case ENUM -> field.getEnumType().findValueByNumber(1);
      case BOOLEAN -> true;
      case BYTE_STRING -> ByteString.copyFromUtf8("x");
      default -> "x";
    };
    return (field.isRepeated() ? message.addRepeatedField(field, value) : message.setField(field, value)).build();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      shop      | group      | media     |
      ''        | group      | media     | set the label swarmd.group outside of a stack
      shop      | network-of | vpn       |
      ''        | network-of | pay_db    | use the network of service pay_db
      shop-test | network-of | x_db      | use the network of service shop-test_x_db
      shop      | network-of | onhost    | use the network of service shop_onhost
      shop      | pid-of     | vpn       | set the label swarmd.pid-of
      shop      | addresses  | 10.78.0.9 |
      shop      | addresses  | 10.77.0.9 | have a fixed address in the shared network Public
      """)
  void groupsNamespacesAndAddressesStayWithinTheTeam(String stack, String label, String value, String mayNot) {
    ServiceSpec.Builder spec = service("task { networks { target: 'public' } }").toBuilder();
    spec.getAnnotationsBuilder().putLabels("com.docker.stack.namespace", stack).putLabels("swarmd." + label, value);

    expect(spec.build(), mayNot);
  }
}
