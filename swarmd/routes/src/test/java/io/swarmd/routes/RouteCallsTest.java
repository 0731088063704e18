package io.swarmd.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.ControlFixture;
import io.swarmd.identity.certificate.LocalHostAuthority;
import io.swarmd.model.access.Policy;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.store.route.RouteTable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What managers accept as a route. */
class RouteCallsTest {

  private final ControlFixture control = new ControlFixture();

  @BeforeEach
  void swarmHasANetwork() {
    control.ingress();
    Network.Builder front = Network.newBuilder().setId("front");
    front.getSpecBuilder().getAnnotationsBuilder().setName("front");
    front.getDriverStateBuilder().setName("overlay");
    control.store.commit(front.build());
  }

  @AfterEach
  void close() {
    control.close();
  }

  private static ServiceSpec.Builder spec(String name, Map<String, String> labels) {
    ServiceSpec.Builder spec = ControlFixture.spec(name);
    spec.getAnnotationsBuilder().putAllLabels(labels);
    spec.getTaskBuilder().addNetworksBuilder().setTarget("front");
    return spec;
  }

  private Service create(String name, String routes) {
    return control.create(spec(name, Map.of(Route.LABEL, routes)));
  }

  private String secret(String name, String data) {
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request.getSpecBuilder().setData(ByteString.copyFromUtf8(data)).getAnnotationsBuilder().setName(name);
    return control.call(stub -> stub.createSecret(request.build())).getSecret().getId();
  }

  private void settings(DoorSettings.Builder settings) {
    control.store.commit(InternalSecrets.with(ProxySecrets.SETTINGS, settings.build(), Optional.empty()));
  }

  private RouteTable table() {
    return RouteTable.of(control.store.store().view());
  }

  @Tag("routes-20")
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      a.test;shutdown | is not a host name
      a.test/x;y | is not a path
      a.test/x/../y | is not a path
      a.testBREAKb.test | put commas between routes
      a.test b.test | put commas between routes
      LONG.test | may have at most 253 characters
      https://a.test | without http:// or https://
      192.0.2.1 | a route needs a host name
      a.test:0 | is not a port
      a.test, A.TEST. | a.test is listed twice
      a.test/admin users=people | protects whole hosts only
      a.test/x/y strip | strip needs a path with one part
      a.test redirect=a.test | needs one other host name
      a.test cert=none | there is no secret none
      """)
  void rejectsInvalidRouteWithReason(String route, String reason) {
    assertThatThrownBy(() -> create("web", route.replace("BREAK", "\n").replace("LONG", "a".repeat(300))))
        .hasMessageStartingWith("INVALID_ARGUMENT").hasMessageContaining(reason);
    assertThat(table().entries()).isEmpty();
  }

  @Test
  @Tag("routes-18")
  void nameBelongsToTheFirstService() {
    create("one", " Shop.Example.com:3000,\r\n b\u00fccher.example/api/  strip ,");
    create("api", "shop.example.com/api");

    assertThatThrownBy(() -> create("two", "SHOP.example.com")).hasMessageContaining("service one has shop.example.com already");
    assertThat(table().served()).extracting(entry -> entry.route().toString())
        .containsExactlyInAnyOrder("shop.example.com:3000", "xn--bcher-kva.example/api strip", "shop.example.com/api");
  }

  @Test
  @Tag("routes-19")
  void memberHasOnlyTheHostsAndSecretsOfTheTeam() {
    secret("pay_people", "ann:x");
    Team.Builder shop = Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice").addHosts("*.shop.example");
    shop.getAllowBuilder().addNetworks("front");
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(AccessPolicy.newBuilder().addAdmins("erin").addTeams(shop).build())
        .toResource(Optional.empty()));
    control.environment.runFor(Duration.ofMillis(1));
    control.user = User.newBuilder().setName("alice").setWay(User.Way.CERTIFICATE).build();

    assertThatThrownBy(() -> create("shop_web", "myshop.example"))
        .hasMessageContaining("may not use the host name myshop.example");
    assertThatThrownBy(() -> create("shop_web", "a.shop.example users=pay_people"))
        .hasMessageContaining("may not use the secret");
    create("shop_web", "a.shop.example");
    assertThat(table().served()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"zL4yEcLFUVjIM", "$$apr1$$LJqgzUfl$$wzKtaVnAzMfN5y8DOdssC/", "{SSHA}mKVD6hreJ59IoaTixveowdbFQiEabcde",
      "$pbkdf2-sha256$29000$N2bMWWutlXJuzRkDwJjzXg", "staff:939e7578ed9e3c518a452acee763bce9"})
  void rejectsPasswordThatMayBeAnUnsupportedHash(String password) {
    secret("people", "bob:tea\nann:" + password);

    assertThatThrownBy(() -> create("web", "a.test users=people")).hasMessageContaining("unsupported hash in line 2")
        .hasMessageNotContaining(password);
  }

  @Test
  void certificateMustFitItsKeyAndHostAndStaysWhileItIsUsed() {
    DoorKeys keys = LocalHostAuthority.create(control.environment.now()).build();
    String good = LocalHostAuthority.issue(keys, "a.test", control.environment.now());
    String id = secret("good", "\ufeff" + good.replace("\n", "\r\n"));
    secret("joined", good.replace("-----\n-----BEGIN", "----------BEGIN"));
    secret("mixed", good.replaceFirst("(?s)-----BEGIN [A-Z ]*KEY.*", "") + keys.getLocalCaKey());

    assertThatThrownBy(() -> create("web", "a.test cert=mixed")).hasMessageContaining("has a key that does not match");
    assertThatThrownBy(() -> create("web", "b.test cert=good")).hasMessageContaining("not valid for b.test");
    assertThatThrownBy(() -> create("web", "b.test cert=joined")).hasMessageContaining("not valid for b.test");
    create("web", "a.test cert=good");
    assertThatThrownBy(() -> control.call(stub -> stub.removeSecret(RemoveSecretRequest.newBuilder().setSecretId(id).build())))
        .hasMessageContaining("in use by a route of service web");
  }

  @Test
  @Tag("routes-27")
  void anotherProxyKeepsItsPorts() {
    ServiceSpec.Builder proxy = ControlFixture.spec("traefik");
    proxy.getEndpointBuilder().addPortsBuilder().setPublishedPort(80).setTargetPort(80);
    control.create(proxy);

    assertThatThrownBy(() -> create("web", "a.test")).hasMessageContainingAll("service traefik publishes", "--route-ports");
    settings(DoorSettings.newBuilder().addRoutePorts(8080).addRoutePorts(8443));
    create("web", "a.test");
    assertThat(table().served()).hasSize(1);
    assertThat(control.call(stub -> stub.listSecrets(ListSecretsRequest.getDefaultInstance())).getSecretsList()).isEmpty();
  }

  @Test
  @Tag("routes-28")
  void traefiksLabelsAreServedOnRequestIfAllIsUnderstood() {
    String router = "traefik.http.routers.r.";
    control.create(spec("open", Map.of("traefik.enable", "true", router + "entrypoints", "websecure",
        router + "rule", "(Host(`a.test`) || Host(`b.test`)) && PathPrefix(`/api`)",
        "traefik.http.services.s.loadbalancer.server.port", "3000")));
    control.create(spec("locked", Map.of("traefik.enable", "true", router + "rule", "Host(`c.test`)", router + "middlewares",
        "auth")));
    assertThat(table().entries()).isEmpty();
    create("behindTheMissingLogin", "c.test/api");

    settings(DoorSettings.newBuilder().setTraefikLabels(true));

    assertThat(table().served()).extracting(entry -> entry.route().toString())
        .containsExactly("a.test:3000/api", "b.test:3000/api");
    assertThat(table().unreadable().values()).singleElement().asString().contains("the middleware auth is not supported");
  }

  @Test
  @Tag("routes-29")
  void deployAndStatusExplainWhyNoProxyCanRun() {
    Service web = create("web", "a.test");
    assertThat(RouteHealth.advice(web, control.store.store().view())).singleElement().asString().startsWith("no active node");

    Node.Builder manager = Node.newBuilder().setId("m1").setRole(NodeRole.MANAGER);
    manager.getSpecBuilder().setDesiredRole(NodeRole.MANAGER).setMembership(NodeSpec.Membership.ACCEPTED);
    manager.getStatusBuilder().setState(NodeStatus.State.READY);
    manager.getDescriptionBuilder().setHostname("m1");
    control.store.commit(manager.build());

    assertThat(RouteHealth.advice(web, control.store.store().view())).singleElement().asString().contains("apt install haproxy");
    assertThat(new RouteHealth(control.store.store().view(), control.environment.now()).routes().getFirst().getProblem())
        .contains("apt install haproxy", "node m1 has none");
  }

  @Test
  void strayCommasAndRedirectLoopsAreReported() {
    Service web = create("web", "a.test response-header=Cache-Control:no-store,private, hsts");
    create("loop", "b.test redirect=c.test, c.test redirect=d.test, d.test redirect=b.test");

    assertThat(table().warnings(web)).hasSize(2).allMatch(warning -> warning.contains("follows a comma"));
    assertThat(table().entries()).extracting(RouteTable.Entry::problem)
        .containsOnly("", "b.test redirects back to d.test: remove one redirect=");
  }
}
