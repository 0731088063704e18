package io.swarmd.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessPolicy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Specs are in protobuf's text format. What the team may not do stands behind them, or nothing if it may. */
class MemberRulesTest {

  private static final Policy POLICY = new Policy(parse(AccessPolicy.newBuilder(), """
      teams { name: 'shop' stacks: ['shop', 'shop-test'] ports { first: 8000 last: 8099 } quota { memory_bytes: 1000 }
        allow { mounts: ['/srv/shop', '/var/run/docker.sock'] networks: 'public' secrets: 'tls' configs: 'ca'
          volumes: ['media', 'group:fast'] capabilities: 'net_admin' sysctls: 'net.core.somaxconn'
          devices: ['/dev/dri', 'gpus'] } }
      teams { name: 'pay' stacks: ['pay', 'shop-test_x'] allow { networks: 'shop_api' secrets: ['bank', 'shop_key'] } }
      """).build());

  private static final ReferredObjects OBJECTS = new ReferredObjects() {
    private final Map<String, String> networks = Map.of("front", "annotations { name: 'shop_front' }",
        "api", "annotations { name: 'shop_api' }", "public", "annotations { name: 'Public' }",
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
    public Optional<Config> config(String id) {
      return Optional.ofNullable(names.get(id)).map(name -> parse(Config.newBuilder(), named(name)).build());
    }

    @Override
    public Optional<Service> serviceNamed(String name) {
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
        task { container { image: 'nginx:1' } }""");
  }

  private static ServiceSpec service(String more) {
    return web().mergeFrom(parse(ServiceSpec.newBuilder(), more).build()).build();
  }

  private static ServiceSpec container(String more) {
    return service("task { container { " + more + " } }");
  }

  private static Optional<String> refusal(Message spec) {
    return MemberRules.refusal(POLICY, POLICY.message().getTeams(0), spec, OBJECTS);
  }

  private static void expect(Message spec, String mayNot) {
    if (mayNot == null) {
      assertThat(refusal(spec)).isEmpty();
    } else {
      assertThat(refusal(spec).orElse("allowed")).startsWith("team shop may not " + mayNot);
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
      type: TMPFS tmpfs_options { options: 'dev,suid' } | set the tmpfs options dev,suid
      """)
  void foldersAreMountedExactlyAsAllowed(String mount, String mayNot) {
    expect(container("mounts { target: '/data' " + mount + " }"), mayNot);
  }
}
