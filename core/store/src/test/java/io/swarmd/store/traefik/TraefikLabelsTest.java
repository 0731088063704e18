package io.swarmd.store.traefik;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.model.route.Route;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In labels, R stands for the prefix of routers, M for that of middlewares, and S for that of a load balancer. */
class TraefikLabelsTest {

  private static final String USER = "ann:$apr1$LJqgzUfl$wzKtaVnAzMfN5y8DOdssC/";
  private static final String BASE = "enable=true R.a.rule=Host(`a.test`) ";
  private static final String USES_M = BASE + "R.a.middlewares=m@swarm ";

  /** The part of the name before an underscore is its team. */
  private static Service service(String name, String labels) {
    Service.Builder service = Service.newBuilder().setId(name);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(name + ":v3");
    Annotations.Builder annotations = service.getSpecBuilder().getAnnotationsBuilder().setName(name);
    for (String label : labels.split(" +")) {
      String[] parts = label.replaceFirst("^R", "http.routers").replaceFirst("^M", "http.middlewares")
          .replaceFirst("^S", "http.services.s.loadBalancer").replace("USER", USER).split("=", 2);
      annotations.putLabels("traefik." + parts[0], parts[1]);
    }
    return service.build();
  }

  private static TraefikLabels.Result read(Service... services) {
    return TraefikLabels.read(services[0], new TraefikMiddlewares(List.of(services),
        service -> Optional.of(service.getId()).filter(name -> name.contains("_")).map(name -> name.split("_")[0])));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      docker.network=proxy constraint-label=public S.passHostHeader=true | a.test
      R.a.entryPoints=web | a.test plain
      R.a.entrypoints=web,websecure S.server.port=81 S.server.scheme=h2c | a.test:81 h2c
      R.a.entrypoints=web R.a.middlewares=m M.m.redirectscheme.scheme=https | a.test
      R.a.entrypoints=http R.a.middlewares=gone R.b.rule=Host(`a.test`) R.b.tls=true | a.test
      R.a.entrypoints=http R.b.rule=Host(`a.test`) R.b.observability.accesslogs=true | a.test log
      """)
  void usualRoutersGetHttps(String labels, String route) {
    assertThat(read(service("web", BASE + labels))).isEqualTo(new TraefikLabels.Result(Route.parseAll(route), List.of()));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      M.m.chain.middlewares=n,o M.n.compress=true M.o.ipwhitelist.sourcerange=10.0.0.0/8 | a.test compress allow=10.0.0.0/8
      M.m.stripprefix.prefixes=/v,/api R.a.rule=Host(`a.test`)&&PathPrefix(`/api`) | a.test/api strip
      M.m.headers.stsSeconds=9 M.m.headers.stsPreload=true | a.test response-header="strict-transport-security:max-age=9; preload"
      M.m.headers.frameDeny=true M.m.headers.browserXssFilter=false | a.test response-header=x-frame-options:DENY
      M.m.headers.customRequestHeaders.X-A=B | a.test request-header=x-a:B
      M.m.redirectscheme.scheme=https R.a.entrypoints=web R.b.rule=Host(`a.test`)&&PathPrefix(`/api`) | a.test/api
      """)
  void middlewaresBecomeOptions(String labels, String route) {
    assertThat(read(service("web", USES_M + labels))).isEqualTo(new TraefikLabels.Result(Route.parseAll(route), List.of()));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      S.sticky.cookie=true | traefik.http.services.s.loadbalancer.sticky.cookie
      S.passhostheader=false | passhostheader
      tcp.routers.t.rule=HostSNI(`*`) | traefik.tcp.routers.t.rule
      R.a.priority=5 | traefik.http.routers.a.priority
      R.a.middlewares=m M.m.retry.attempts=3 | traefik.http.middlewares.m.retry.attempts
      R.a.middlewares=m M.m.basicauth.users=USER R.b.rule=Host(`a.test`)&&PathPrefix(`/hook`) | also covers /hook
      """)
  void namesWhatItIgnores(String labels, String warning) {
    assertThat(read(service("web", BASE + labels)).warnings()).singleElement().asString().contains(warning);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      M.m.forwardauth.address=http://login | the middleware m (forwardauth) is not supported
      M.m.basicauth.usersfile=/users | basicauth.usersfile is not supported
      M.m.basicauth.users= | basicauth.users is empty
      M.m.basicauth.users=ann:tea | needs NAME:HASH
      M.m.basicauth.users=USER R.a.rule=Host(`a.test`)&&PathPrefix(`/admin`) | for only a.test/admin
      M.m.basicauth.users=USER R.b.rule=Host(`a.test`) R.b.tls=true | a second router for a.test
      M.m.ipallowlist.sourcerange= | sourcerange is empty
      M.m.headers.allowedhosts=b.test | allowedhosts is not supported
      M.m.chain.middlewares=m | more than 50 middlewares
      R.a.tls.options=mtls | tls.options is not supported
      R.a.entrypoints=internal | may not be public
      """)
  void servesNothingIfAProtectionIsNotUnderstood(String labels, String reason) {
    assertThatThrownBy(() -> read(service("web", USES_M + labels))).hasMessageContaining(reason);
  }

  @Test
  void explainsLabelsThatGiveNoRoute() {
    Service.Builder misplaced = Service.newBuilder();
    misplaced.getSpecBuilder().getTaskBuilder().getContainerBuilder().putLabels("traefik.enable", "true");

    assertThatThrownBy(() -> read(misplaced.build())).hasMessageContaining("deploy.labels");
    assertThatThrownBy(() -> read(service("db", "enable=true tcp.routers.t.rule=x"))).hasMessageContaining("tcp.routers.t.rule");
    assertThatThrownBy(() -> read(service("web", "R.a.rule=Host(`a.test`)"))).hasMessageContaining("add traefik.enable=true");
    assertThat(read(service("web", BASE + "enable=false")).routes()).isEmpty();
  }

  @Test
  void findsMiddlewaresInOtherServicesOfTheSameOwner() {
    Service traefik = service("traefik", "enable=true M.m.basicauth.users=USER");
    String harmless = "enable=true M.m.compress=true";

    TraefikLabels.Result web = read(service("web", USES_M), traefik, service("shop_a", harmless));

    assertThat(web.routes().getFirst().options().hashedUsers()).containsExactly(USER);
    assertThat(web.warnings()).singleElement().asString().contains("before you remove Traefik");
    assertThat(read(service("shop_web", USES_M), service("shared", harmless)).routes()).hasSize(1);
    assertThatThrownBy(() -> read(service("shop_web", USES_M), traefik)).hasMessageContaining("unless a service's labels");
    assertThatThrownBy(() -> read(service("web", USES_M), traefik, service("other", harmless)))
        .hasMessageContaining("different definitions");
  }
}
