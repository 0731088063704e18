package io.swarmd.dispatcher.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Network;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.state.StoreState;
import io.swarmd.testtools.Allocation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyItemsTest {

  @ParameterizedTest
  @CsvSource({"true, 8443", "false, 443"})
  void routesAreServedDespiteUnreadableSettings(boolean wereReadable, int httpsPort) {
    Service.Builder service = Service.newBuilder().setId("web");
    service.getSpecBuilder().getAnnotationsBuilder().setName("web").putLabels(Route.LABEL, "a.test redirect=b.test");
    Secret.Builder settings = InternalSecrets.with(ProxySecrets.SETTINGS,
        DoorSettings.newBuilder().addRoutePorts(8080).addRoutePorts(8443).build(), Optional.empty()).toBuilder();
    Topics topics = new Topics();
    ProxyItems items = new ProxyItems(topics);
    if (wereReadable) {
      items.replace(StoreState.EMPTY.with(service.build(), settings.build()));
    }

    settings.getSpecBuilder().setData(ByteString.copyFromUtf8("?"));
    items.replace(StoreState.EMPTY.with(service.build(), settings.build()));

    assertThat(topics.proxy().items().all()).anyMatch(item -> item.getRoute().getName().equals("a.test"))
        .anyMatch(item -> item.getDoor().getHttpsPort() == httpsPort);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      a.x.test users=plain          | a.x.test/docs       | by password
      *.x.test users=plain          | a.x.test/docs       | by password
      *.x.test users=plain          | *.x.test/docs       | by password
      *.x.test users=plain,a.x.test | a.x.test/docs       | open
      *.test users=plain            | a.x.test/docs       | open
      a.x.test users=hashed         | a.x.test/docs       | by access
      a.x.test allow=192.168.2.1      | a.x.test/docs plain | by access
      a.x.test plain users=plain    | a.x.test/docs plain | by password
      a.x.test users=plain          | a.x.test/docs plain | would be sent without TLS
      a.x.test users=missing        | a.x.test/docs       | route a.x.test restricts access
      *.x.test users=broken         | a.x.test/docs       | route *.x.test restricts access
      a.x.test cert=missing         | a.x.test/docs       | open
      """)
  void rootRouteProtectsThePathsOfOtherServices(String root, String path, String expected) {
    assertThat(accessToDocs(swarm(root, path))).contains(expected);
  }

  @ParameterizedTest
  @CsvSource({"one, restricts access", "two, open"})
  void rejectedRouteClosesOnlyTheHostsOfItsTeam(String ownerOfPath, String expected) {
    AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAdmins("erin");
    Team.Builder one = policy.addTeamsBuilder().setName("one").addStacks("root").addHosts("a.test");
    (ownerOfPath.equals("one") ? one : policy.addTeamsBuilder().setName("two")).addStacks("path");
    StoreState view =
        swarm("a.test users=missing", "a.test/docs").with(new Policy(policy.build()).toResource(Optional.empty()));

    assertThat(accessToDocs(view)).contains(expected);
    assertThat(RouteTable.of(view.with(service("root_web", "*.test"))).hosts().get("a.test").wildcard().isPresent())
        .as("uses the wildcard's certificate").isEqualTo(ownerOfPath.equals("one"));
  }

  @Test
  void hstsCoversTheHost() {
    assertThat(docs(swarm("a.test hsts", "a.test/docs")).orElseThrow().getHsts()).isTrue();
    assertThat(docs(swarm("b.test hsts", "a.test/docs")).orElseThrow().getHsts()).isFalse();
  }

  @Test
  void routesOfADeployChangeAtItsSwitch() {
    Service.Builder service = updated("a.test:81/docs", "b.test:82/docs");
    service.getRolloutBuilder().setOfDeploy(true).setNextSet(1).getTrialBuilder();
    assertThat(docs(service).getName()).isEqualTo("a.test/docs");

    Service.Builder unrouted = service.clone();
    unrouted.getSpecBuilder().getAnnotationsBuilder().clearLabels();
    assertThat(docs(unrouted).getPort()).isEqualTo(81);

    service.getRolloutBuilder().clearTrial().clearNextSet().setServingSet(1).getKeptBuilder();
    assertThat(docs(service).getName()).isEqualTo("b.test/docs");
    assertThat(docs(service).getWatched()).isTrue();
    assertThat(docs(service.clearRollout()).getWatched()).isFalse();
  }

  @Test
  void anOldTaskIsReachedAtThePortOfItsVersion() {
    Service.Builder service = updated("a.test:81/docs", "a.test:82/docs");
    assertThat(docs(service).getPort()).isEqualTo(82);
    assertThat(docs(service).getTaskTargetsOrThrow("old").getPort()).isEqualTo(81);
  }

  @Test
  void aCorrectedLabelAppliesToRunningTasks() {
    Service.Builder service = updated("a.test:81/docs", "a.test:82/docs");
    service.getSpecBuilder().setTask(service.getPreviousSpec().getTask());
    assertThat(docs(service).getTaskTargetsMap()).isEmpty();
  }

  @Test
  void anOldTaskAddsLittleToTheCostOfManyRoutes() {
    String routes = IntStream.range(0, 100).mapToObj(number -> number + ".test/docs").collect(Collectors.joining(","));
    Service.Builder old = updated(routes, routes);
    Service.Builder current = old.clone().clearSpecVersion();
    assertThat(Allocation.bytesOf(() -> docs(old))).isLessThan(2 * Allocation.bytesOf(() -> docs(current)));
  }

  private static Service.Builder updated(String oldRoutes, String newRoutes) {
    Service.Builder service = service("web", newRoutes).toBuilder().setPreviousSpec(service("web", oldRoutes).getSpec());
    service.getPreviousSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("web:1");
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("web:2");
    service.getSpecVersionBuilder().setIndex(2);
    return service;
  }

  /** With one task of the previous version. */
  private static DoorRoute docs(Service.Builder service) {
    Task.Builder old = NetworkSamples.task("old", "n", "web", TaskState.RUNNING, List.of("front")).toBuilder()
        .setSpec(service.getPreviousSpec().getTask()).setServiceAnnotations(service.getPreviousSpec().getAnnotations());
    return docs(swarm("x.test", "y.test").with(service.build(), old.build())).orElseThrow();
  }

  private static String accessToDocs(StoreState view) {
    Optional<DoorRoute> route = docs(view);
    if (route.isEmpty()) {
      return RouteTable.of(view).entries().stream().filter(entry -> !entry.route().path().isEmpty()).findFirst().orElseThrow()
          .problem();
    }
    if (route.get().hasAccess()) {
      assertThat(route.get().getLoginsList()).containsExactly("0".repeat(64));
      return "by access";
    }
    return route.get().getLoginsCount() > 0 ? "by password" : "open";
  }

  private static Optional<DoorRoute> docs(StoreState view) {
    Topics topics = new Topics();
    new ProxyItems(topics).replace(view);
    return topics.proxy().items().all().stream().map(NetworkChange::getRoute).filter(route -> route.getName().endsWith("/docs"))
        .findFirst();
  }

  private static StoreState swarm(String root, String path) {
    Network.Builder front = Network.newBuilder().setId("front");
    front.getDriverStateBuilder().setName("overlay");
    return StoreState.of(front.build(), service("root_web", root), service("path_web", path), secret("plain", "ann:x"),
        secret("hashed", "ann:{SHA}" + "a".repeat(27) + "="), secret("broken", "ann"));
  }

  private static Service service(String name, String routes) {
    Service.Builder service = Service.newBuilder().setId(name);
    service.getSpecBuilder().getAnnotationsBuilder().setName(name).putLabels(Route.LABEL, routes);
    service.getSpecBuilder().getTaskBuilder().addNetworksBuilder().setTarget("front");
    return service.build();
  }

  private static Secret secret(String name, String data) {
    Secret.Builder secret = Secret.newBuilder().setId(name);
    secret.getSpecBuilder().setData(ByteString.copyFromUtf8(data)).getAnnotationsBuilder().setName(name);
    return secret.build();
  }
}
