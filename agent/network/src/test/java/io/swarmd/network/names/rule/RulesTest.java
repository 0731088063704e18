package io.swarmd.network.names.rule;

import static io.swarmd.network.names.NetworkStateFixtures.endpoint;
import static io.swarmd.network.names.NetworkStateFixtures.network;
import static io.swarmd.network.names.NetworkStateFixtures.node;
import static io.swarmd.network.names.NetworkStateFixtures.overlay;
import static io.swarmd.network.names.NetworkStateFixtures.service;
import static io.swarmd.network.names.NetworkStateFixtures.task;
import static io.swarmd.network.names.NetworkStateFixtures.taskIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec.DNSConfig;
import io.swarmd.api.Task;
import io.swarmd.network.names.NetworkStateFixtures;
import io.swarmd.network.names.rule.Verdict.Deferred;
import io.swarmd.network.names.rule.Verdict.Forward;
import io.swarmd.network.names.rule.Verdict.Known;
import io.swarmd.network.names.rule.Verdict.NoTasks;
import io.swarmd.network.names.rule.Verdict.Unresolvable;
import io.swarmd.network.state.ClusterNetworks;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

class RulesTest {

  private static final ClusterNetworks SHOP = NetworkStateFixtures.of(
      network("front"), network("shop.back"), node("n1", true), node("n2", false),
      service("front", List.of("shop_Web", "web", "www"), "10.0.1.2", "fd00:1::2"),
      task("front", "shop_Web", List.of("shop_web.1.aaa", "web1", "0123456789ab"), "10.0.1.11/24", "fd00:1::b/64"),
      task("front", "shop_Web", List.of("shop_web.2.bbb"), "10.0.1.12/24"),
      endpoint("front", "shop_Web", "n2", true, List.of("shop_web.3.ccc"), "10.0.1.13/24"),
      endpoint("front", "shop_Web", "n1", false, List.of("shop_web.4.ddd"), "10.0.1.14/24"),
      service("front", List.of("idle"), "10.0.1.3"),
      endpoint("front", "idle", "n1", false, List.of("idle.1.eee"), "10.0.1.15/24"),
      service("shop.back", List.of("db")),
      task("shop.back", "db", List.of("db.1.fff"), "10.0.2.11/24"),
      task("shop.back", "db", List.of("db.2.ggg"), "10.0.2.12/24"),
      service("shop.back", List.of("web"), "10.0.2.2"),
      task("shop.back", "web", List.of("web.1.hhh"), "10.0.2.13/24"),
      task("shop.back", "", List.of("byhand", "www"), "10.0.2.14/24"));

  private static final Task IN_BOTH = taskIn("t", overlay("shop.back", false), overlay("front", false));

  private static Verdict query(Task task, boolean ready, ClusterNetworks state, String type, String name) {
    Record question = Record.newRecord(Name.fromConstantString(name + "."), Type.value(type), DClass.IN);
    return new Rules(QueryContext.of(task), ready, Directory.of(state)).answer(question);
  }

  private static String text(Verdict verdict) {
    return verdict instanceof Known known
        ? String.join(" ", known.answers().stream().map(Record::rdataToString).sorted().toList()) : verdict.toString();
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource({
      "A, shop_web, 10.0.1.2",
      "A, SHOP_WEB, 10.0.1.2",
      "A, web, 10.0.1.2",
      "A, web.front, 10.0.1.2",
      "A, web.shop.back, 10.0.2.2",
      "A, web.SHOP.Back, 10.0.2.2",
      "AAAA, web, fd00:1:0:0:0:0:0:2",
      "AAAA, db, ''",
      "MX, web, ''",
      "TXT, web, ''",
      "A, tasks.web, 10.0.1.11 10.0.1.12",
      "AAAA, tasks.web, fd00:1:0:0:0:0:0:b",
      "A, tasks.web.shop.back, 10.0.2.13",
      "A, db, 10.0.2.11 10.0.2.12",
      "A, tasks.db, 10.0.2.11 10.0.2.12",
      "A, shop_web.1.aaa, 10.0.1.11",
      "A, shop_web.1.aaa.front, 10.0.1.11",
      "A, web1, 10.0.1.11",
      "A, 0123456789ab, 10.0.1.11",
      "A, shop_web.4.ddd, 10.0.1.14",
      "A, byhand, 10.0.2.14",
      "A, www, 10.0.1.2",
      "A, www.shop.back, 10.0.2.14",
      "PTR, 11.1.0.10.in-addr.arpa, shop_web.1.aaa.front.",
      "PTR, 2.1.0.10.in-addr.arpa, shop_Web.front.",
      "PTR, b.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.1.0.0.0.0.0.d.f.ip6.arpa, shop_web.1.aaa.front.",
      "SRV, _5432._tcp.db, 0 0 5432 db.1.fff.shop.back. 0 0 5432 db.2.ggg.shop.back.",
      "SRV, _80._tcp.web, 0 0 80 shop_Web.front."})
  void answersForNamesOfItsNetworks(String type, String name, String answer) {
    assertThat(text(query(IN_BOTH, true, SHOP, type, name))).isEqualTo(answer);
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource({
      "A, example.com", "A, unknown", "A, web.elsewhere", "A, tasks.unknown", "A, tasks.byhand", "TXT, web.front",
      "PTR, 1.2.0.192.in-addr.arpa", "PTR, 1.0.10.in-addr.arpa", "PTR, 11.1.256.10.in-addr.arpa", "PTR, web",
      "SRV, _http._tcp.web", "SRV, _70000._tcp.web", "SRV, web", "A, front"})
  void forwardsUnknownNames(String type, String name) {
    assertThat(query(IN_BOTH, true, SHOP, type, name)).isEqualTo(new Forward());
  }

  @Test
  void seesOnlyItsOwnNetworks() {
    Task inFront = taskIn("t", overlay("front", false));

    assertThat(query(inFront, true, SHOP, "A", "db")).isEqualTo(new Forward());
    assertThat(query(inFront, true, SHOP, "PTR", "11.2.0.10.in-addr.arpa")).isEqualTo(new Forward());
  }

  @Test
  void aServiceWithoutTasksKeepsItsVirtualIp() {
    assertThat(text(query(IN_BOTH, true, SHOP, "A", "idle"))).isEqualTo("10.0.1.3");
    assertThat(query(IN_BOTH, true, SHOP, "A", "tasks.idle")).isEqualTo(new NoTasks());
  }

  @Test
  void fallsBackToTasksOnUnresponsiveNode() {
    ClusterNetworks silent = NetworkStateFixtures.of(network("front"), node("n1", false), service("front", List.of("db")),
        task("front", "db", List.of("db.1.aaa"), "10.0.1.11/24"));

    assertThat(text(query(taskIn("t", overlay("front", false)), true, silent, "A", "db"))).isEqualTo("10.0.1.11");
  }

  @Test
  void servicesThatShareAnAliasShareItsQuestions() {
    ClusterNetworks shared = NetworkStateFixtures.of(network("front"), node("n1", true),
        service("front", List.of("blue", "web"), "10.0.1.2"), task("front", "blue", List.of("blue.1"), "10.0.1.11/24"),
        service("front", List.of("green", "web"), "10.0.1.3"), task("front", "green", List.of("green.1"), "10.0.1.12/24"));

    assertThat(text(query(taskIn("t", overlay("front", false)), true, shared, "A", "web"))).isEqualTo("10.0.1.2 10.0.1.3");
  }

  @Test
  void doesNotForwardForInternalOnlyTask() {
    Task enclosed = taskIn("t", overlay("front", true));

    assertThat(query(enclosed, true, SHOP, "A", "example.com")).isEqualTo(new Unresolvable());
    assertThat(query(enclosed, true, SHOP, "TXT", "web.front")).isEqualTo(new Known(List.of(), List.of()));
    assertThat(query(taskIn("t", overlay("front", true), overlay("shop.back", false)), true, SHOP, "A", "example.com"))
        .isEqualTo(new Forward());
  }

  @Test
  void aResolverWithSearchDomainsIsLeftToUseThem() {
    Task searching = IN_BOTH.toBuilder().setSpec(IN_BOTH.getSpec().toBuilder().setContainer(
        IN_BOTH.getSpec().getContainer().toBuilder().setDnsConfig(DNSConfig.newBuilder().addOptions("ndots:2")))).build();

    assertThat(query(searching, true, SHOP, "A", "unknown")).isEqualTo(new Known(List.of(), List.of()));
    assertThat(query(searching, true, SHOP, "A", "example.com")).isEqualTo(new Forward());
    assertThat(query(searching, true, SHOP, "TXT", "unknown")).isEqualTo(new Forward());
  }

  @Test
  void virtualAddressesWaitUntilTheyWork() {
    assertThat(query(IN_BOTH, false, SHOP, "A", "web")).isEqualTo(new Deferred(new Unresolvable()));
    assertThat(query(IN_BOTH, false, SHOP, "SRV", "_80._tcp.web")).isEqualTo(new Deferred(new Unresolvable()));
    assertThat(text(query(IN_BOTH, false, SHOP, "A", "tasks.web"))).isEqualTo("10.0.1.11 10.0.1.12");
    assertThat(text(query(IN_BOTH, false, SHOP, "A", "db"))).isEqualTo("10.0.2.11 10.0.2.12");
    assertThat(text(query(IN_BOTH, false, SHOP, "AAAA", "web.shop.back"))).isEmpty();
  }

  @Test
  void waitsForMissingNetworkState() {
    assertThat(query(IN_BOTH, true, ClusterNetworks.NOTHING, "A", "web")).isEqualTo(new Deferred(new Unresolvable()));
    assertThat(query(IN_BOTH, true, ClusterNetworks.NOTHING, "A", "tasks.web")).isEqualTo(new Deferred(new Unresolvable()));
    assertThat(query(IN_BOTH, true, ClusterNetworks.NOTHING, "A", "example.com")).isEqualTo(new Deferred(new Forward()));
  }

  @Test
  void forwardsForTaskWithoutClusterNetworks() {
    assertThat(query(taskIn("t"), true, ClusterNetworks.NOTHING, "A", "web")).isEqualTo(new Forward());
  }

  @ParameterizedTest(name = "{0} of stack [{2}] asks for {3}")
  @CsvSource({
      "idle.1.eee, idle, '', idle, 10.0.1.99",
      "idle.1.eee, idle, '', idle.front, 10.0.1.99",
      "idle.1.eee, idle, '', one, 10.0.1.4",
      "idle.1.eee, idle, '', tasks.idle, NoTasks[]",
      "one.1, one, '', one, 10.0.1.4",
      "one.1, one, shop, one, 10.0.1.99",
      "one.1, one, shop, alias, 10.0.1.99",
      "one.2, one, shop, one, 10.0.1.4"})
  void aTaskFindsItselfUnderItsServiceWhileNoOtherServes(String id, String service, String stack, String name, String answer) {
    ClusterNetworks state = NetworkStateFixtures.of(network("front"), node("n1", true),
        service("front", List.of("idle"), "10.0.1.3"),
        service("front", List.of("one", "alias"), "10.0.1.4"), task("front", "one", List.of("one.1"), "10.0.1.99/24"));
    Task.Builder asker = taskIn(id, overlay("front", false)).toBuilder().setServiceId(service);
    asker.getNetworksBuilder(0).addAddresses("10.0.1.99/24");
    asker.getServiceAnnotationsBuilder().putLabels("com.docker.stack.namespace", stack);

    assertThat(text(query(asker.build(), true, state, "A", name))).isEqualTo(answer);
  }
}
