package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.RouteHealth;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.store.Table;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.route.RouteTable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The certificate of a route, from a CA whose certificates last 45 days, and the proxies that serve it. */
@Tag("longer")
class RouteCertificatesTest extends RoutedCluster {

  private static final Failure DOWN = new Failure("the CA is down", false, Optional.empty());

  RouteCertificatesTest() {
    super(1);
  }

  @Test
  @Tag("routes-21")
  void nameWithoutAnAddressIsOrderedSoonAfterItGetsOne() {
    cluster.acme().setReach(HOST, Reachability.NO_ADDRESS);
    deploy();
    advance(Duration.ofHours(5));
    assertThat(cluster.acme().orders()).isEmpty();
    assertThat(status().getProblem()).startsWith("no public certificate yet: " + HOST + " has no address");
    assertThat(status().getReason()).isEqualTo("CERTIFICATE");

    cluster.acme().setReach(HOST, Reachability.PROXY);
    advance(Duration.ofMinutes(2));
    assertThat(status().getProblem()).isEmpty();
  }

  @Test
  void drillOrdersNoCertificate() {
    cluster.leader().orElseThrow().store().orElseThrow().update(tx -> tx.create(Table.EXTENSION, Drill.RECORD));
    deploy();
    advance(Duration.ofHours(1));
    electAnother(Duration.ofHours(1));

    assertThat(cluster.acme().orders()).isEmpty();
  }

  @Test
  void hostWithADeadServerIsRetriedHourlyForAWeek() {
    cluster.acme().setReach(HOST, Reachability.PROXY, "192.0.2.3 (timeout)");
    cluster.acme().passChallenges(false, false);
    deploy();
    advance(Duration.ofHours(2));
    electAnother(Duration.ofHours(2));
    assertThat(cluster.acme().orders()).extracting(at -> Duration.between(cluster.acme().orders().getFirst(), at).toMinutes())
        .containsExactly(0L, 1L, 11L, 71L, 131L, 191L);
    assertThat(status().getProblem()).containsOnlyOnce("192.0.2.3 (timeout)");

    advance(Duration.ofDays(8));
    assertThat(cluster.acme().orders()).hasSize(170);
    cluster.acme().passChallenges(true, false);
    advance(Duration.ofDays(1));
    assertThat(status().getProblem()).isEmpty();
    assertThat(stored().getFailingAddressesList()).isEmpty();
  }

  @Test
  @Tag("routes-22")
  void nextLeaderFinishesTheSameOrder() {
    deploy();
    for (int step = 0; step < 1000 && stored().getOrderUrl().isEmpty(); step++) {
      advance(Duration.ofMillis(100));
    }
    assertThat(stored().getOrderUrl()).isNotEmpty();
    for (int change = 0; change < 4; change++) {
      electAnother(Duration.ofMillis(400));
    }
    advance(Duration.ofMinutes(5));

    assertThat(cluster.acme().orders()).hasSize(1);
    assertThat(cluster.acme().certificates()).containsExactly(stored().getIssued());
  }

  @Test
  @Tag("routes-23")
  void retryScheduleSurvivesLeaderChange() {
    cluster.acme().fail(Optional.of(DOWN));
    deploy();
    for (int change = 0; change < 12; change++) {
      electAnother(Duration.ofMinutes(10));
    }
    assertThat(cluster.acme().orders()).extracting(at -> Duration.between(cluster.acme().orders().getFirst(), at).toMinutes())
        .containsExactly(0L, 1L, 11L, 111L);

    Instant limit = environment.now().plus(Duration.ofDays(4));
    cluster.acme().fail(Optional.of(new Failure("too many orders", false, Optional.of(limit))));
    advance(Duration.ofDays(1));
    cluster.acme().fail(Optional.empty());
    electAnother(Duration.ofDays(4));
    assertThat(cluster.acme().orders()).hasSize(6).last().matches(at -> !at.isBefore(limit));
    assertThat(status().getProblem()).isEmpty();
  }

  @Test
  @Tag("routes-24")
  void noCertificateExpiresInAYear() {
    deploy();
    advance(Duration.ofMinutes(2));
    Random random = new Random(1);
    for (int day = 0; day < 365; day++) {
      cluster.acme().fail(Optional.of(DOWN).filter(_ -> random.nextInt(3) == 0));
      if (day % 100 == 50) {
        String before = stored().getIssued().getPem();
        cluster.acme().fail(Optional.empty());
        cluster.acme().requestEarlyRenewal();
        advance(Duration.ofDays(2));
        assertThat(stored().getIssued().getPem()).isNotEqualTo(before);
      } else if (random.nextInt(20) == 0) {
        electAnother(Duration.ofMinutes(1));
      }
      assertThat(WireTime.instant(stored().getIssued().getNotAfter())).isAfter(environment.now().plus(Duration.ofDays(5)));
      assertThat(stored().getIssued().getAcmeUrl()).isNotEmpty();
      advance(Duration.ofDays(1));
    }
    assertThat(cluster.acme().certificates()).hasSizeBetween(12, 16);
  }

  @Test
  void certificateOutlivesItsRouteByThirtyDaysAndTheProxiesDoNot() {
    assertThat(RouteTable.proxy(view())).isEmpty();
    for (int days : new int[] {1, 31}) {
      deploy();
      advance(Duration.ofMinutes(2));
      remove("shop");
      advance(Duration.ofDays(days));
      assertThat(RouteTable.proxy(view())).isEmpty();
      assertThat(stored().hasIssued()).isEqualTo(days == 1);
    }
    assertThat(cluster.acme().orders()).hasSize(1);
  }

  @Test
  void hostBelowAWildcardIsOrderedOnlyWhenThatIsRemoved() {
    deploy("shop", HOST + ", " + WILDCARD);
    advance(Duration.ofDays(40));
    assertThat(cluster.acme().certificates()).hasSize(2).allMatch(chain -> chain.getPem().startsWith(WILDCARD));
    assertThat(servedPem(HOST)).isPresent().isEqualTo(servedPem(WILDCARD));
    assertThat(status().getProblem()).isEmpty();

    deploy();
    advance(Duration.ofMinutes(1));
    assertThat(servedPem(HOST).orElseThrow()).startsWith(HOST);
  }

  @Test
  void ownCertificateIsServedUntilItsSuccessorIsIssued() {
    IssuedChain own = createCertificate("own", HOST);
    deploy("shop", HOST + " cert=own");
    cluster.acme().fail(Optional.of(DOWN));
    deploy();
    removeUnusedSecrets();
    electAnother(Duration.ofMinutes(5));
    assertThat(view().byName(Table.SECRET, "own")).isEmpty();
    assertThat(servedPem(HOST)).contains(own.getPem());
    assertThat(status().getIssuer()).isEqualTo("secret own");
    assertThat(status().getProblem()).endsWith("is not renewed: the CA is down");

    cluster.acme().fail(Optional.empty());
    advance(Duration.ofMinutes(10));
    assertThat(servedPem(HOST)).contains(cluster.acme().certificates().getFirst().getPem());
    assertThat(stored().hasPreferred()).isFalse();
  }

  @Test
  void certificateOfAnUntrustedCaIsServedEarlyOnlyOnRequest() {
    deploy();
    advance(Duration.ofMinutes(2));
    put(ProxySecrets.SETTINGS, DoorSettings.newBuilder().setAcmeUrl("https://staging.test").build());
    advance(Duration.ofMinutes(2));
    assertThat(status().getIssuer()).endsWith("letsencrypt.org");
    assertThat(status().getWarningsList()).anyMatch(warning -> warning.contains("route retry"));

    retry();
    assertThat(status().getIssuer()).isEqualTo("staging.test");
  }

  @ParameterizedTest
  @CsvSource({"PROXY, true, false, 1", "NO_PROXY, true, false, 1", "PROXY, false, true, 2", "NO_ADDRESS, false, true, 1"})
  void eitherChallengeIsEnoughWithAHook(Reachability reach, boolean http, boolean dns, int orders) {
    put(ProxySecrets.SETTINGS, DoorSettings.newBuilder().setAcmeDnsHook("https://hook.test").build());
    cluster.acme().setReach(HOST, reach);
    cluster.acme().passChallenges(http, dns);
    deploy();
    advance(Duration.ofMinutes(3));

    assertThat(status().getProblem()).isEmpty();
    assertThat(cluster.acme().orders()).hasSize(orders);
  }

  @Test
  void repeatedRetriesDoNotAbandonTheOrderOfASlowCa() {
    cluster.acme().passChallenges(false, false);
    deploy();
    advance(Duration.ofMinutes(3));
    int failedOrders = cluster.acme().orders().size();
    cluster.acme().passChallenges(true, true);
    cluster.acme().setLatency(Duration.ofMillis(2500));

    for (int second = 0; second < 30; second++) {
      retry();
    }

    assertThat(cluster.acme().orders()).hasSize(failedOrders + 1);
    assertThat(status().getIssuer()).endsWith("letsencrypt.org");
  }

  @Test
  void manualRetryTriesBothChallengesAndKeepsTheSchedule() {
    put(ProxySecrets.SETTINGS, DoorSettings.newBuilder().setAcmeDnsHook("https://hook.test").build());
    cluster.acme().passChallenges(false, false);
    deploy();
    advance(Duration.ofMinutes(3));
    HostCertificate before = stored();
    for (int retries = 1; retries <= 3; retries++) {
      retry();
      advance(Duration.ofMinutes(1));
      assertThat(cluster.acme().orders()).hasSize(4 + 2 * retries);
    }

    assertThat(stored().getNextTry()).isEqualTo(before.getNextTry());
    assertThat(stored().getFailures()).isEqualTo(2);
    assertThat(stored().getError()).isEqualTo("port 80 is closed; DNS-01 failed too: no TXT record");
  }

  @Test
  void defaultCertificateIsRenewed() {
    deploy("shop", HOST + " plain");
    advance(Duration.ofDays(61));

    IssuedChain chain = ProxySecrets.keys(view().get(Table.SECRET, ProxySecrets.KEYS)).getDefaultCertificate();
    assertThat(WireTime.instant(chain.getNotAfter())).isAfter(environment.now().plus(Duration.ofDays(80)));
    assertThat(proxyNode().items()).anyMatch(item -> item.getDoor().getDefaultCertificate().equals(chain.getPem()));
  }

  @Test
  void lastProxySurvivesADrainAndARebootUntilAnotherRuns() {
    deploy();
    advance(Duration.ofMinutes(1));
    Task first = openProxies().getFirst();
    setAvailability(first.getNodeId(), NodeSpec.Availability.DRAIN);
    electAnother(Duration.ofMinutes(1));
    assertThat(openProxies()).extracting(Task::getId).containsExactly(first.getId());
    assertThat(proxyWarning().orElseThrow()).contains("keeps the last proxy");

    SimulatedWorker drained = cluster.workers().getFirst();
    cluster.crash(drained, true);
    cluster.start(drained);
    advance(Duration.ofMinutes(1));
    assertThat(openProxies()).extracting(Task::getNodeId).containsExactly(first.getNodeId());

    powerOffUntilDown(drained);
    electAnother(Duration.ofDays(2));
    cluster.start(drained);
    advance(Duration.ofMinutes(1));
    assertThat(openProxies()).singleElement().matches(proxy -> drained.machine().running().contains(proxy.getId()));

    SimulatedWorker added = cluster.addWorker("added");
    allowProxies(added);
    cluster.admit(cluster.leader().orElseThrow());
    cluster.start(added);
    advance(Duration.ofMinutes(1));
    assertThat(openProxies()).extracting(Task::getNodeId).containsExactly("added");
    assertThat(proxyWarning().orElseThrow()).startsWith("only node ");

    setAvailability(first.getNodeId(), NodeSpec.Availability.ACTIVE);
    assertThat(proxyWarning()).isEmpty();
    setAvailability("added", NodeSpec.Availability.DRAIN);
    assertThat(openProxies()).extracting(Task::getNodeId).containsExactly(first.getNodeId());

    setAvailability(first.getNodeId(), NodeSpec.Availability.DRAIN);
    powerOffUntilDown(drained);
    setAvailability("added", NodeSpec.Availability.ACTIVE);
    assertThat(openProxies()).extracting(Task::getNodeId).containsExactly("added");
  }

  private void powerOffUntilDown(SimulatedWorker worker) {
    cluster.crash(worker, true);
    advance(Duration.ofHours(2));
    assertThat(view().get(Table.NODE, worker.nodeId()).orElseThrow()).matches(NodeFitness::down);
  }

  private List<Task> openProxies() {
    return view().all(Table.TASK).stream().filter(RouteProxy::isOpen).toList();
  }

  private Optional<String> proxyWarning() {
    return new RouteHealth(view(), environment.now()).singleProxyWarning();
  }

  private void setAvailability(String nodeId, NodeSpec.Availability availability) {
    Node node = view().get(Table.NODE, nodeId).orElseThrow();
    control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(nodeId).setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec().toBuilder().setAvailability(availability)).build(), answers.then(_ -> { }));
    advance(Duration.ofMinutes(1));
  }
}
