package io.swarmd.dockerapi.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.TextFormat;
import io.swarmd.api.Node;
import io.swarmd.api.Object;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchMessage;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.event.EventLog.EventTable;
import io.swarmd.dockerapi.event.EventLog.ManagerChanges;
import io.swarmd.dockerapi.event.EventRoutes.EventFilter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes become events, and who gets them. */
class ClusterEventsTest {

  private static final ClusterEvent EVENT = new ClusterEvent("service", "create", "id1234", Map.of("name", "web"),
      Map.of("tier", "front"), 1);

  private static Object object(String text) throws TextFormat.ParseException {
    return TextFormat.parse(text, Object.class);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "service { meta { version { index: 1 } } } "
          + "| service { meta { version { index: 2 } } endpoint { virtual_ips { addr: '10.0.1.2/24' } } } | false",
      "service {} | service { spec { replicated { replicas: 2 } } endpoint {} } | true",
      "service {} | service { update_status { state: UPDATING } } | true",
      "network {} | network { ipam {} driver_state { name: 'overlay' } } | false",
      "network {} | network { spec { annotations { labels { key: 'a' value: 'b' } } } } | true",
      "node {} | node { attachments { addresses: '10.0.0.2/24' } } | false",
      "node {} | node { status { state: READY } } | true",
      "volume {} | volume { volume_info { volume_id: 'v' } message: 'm' pending_delete: true publish_status {} } | false",
      "volume {} | volume { spec { availability: DRAIN } } | true",
      "secret {} | secret { spec { annotations { labels { key: 'a' value: 'b' } } } } | true"})
  void addressAllocationIsNotAnUpdate(String before, String after, boolean isEvent) throws Exception {
    assertThat(EventTable.of(WatchMessage.Event.newBuilder().setAction(WatchActionKind.WATCH_ACTION_UPDATE)
        .setOldObject(object(before)).setObject(object(after)).build(), 1).isPresent()).isEqualTo(isEvent);
  }

  @ParameterizedTest
  @CsvSource({"service, id12, true", "service, we, true", "service, eb, false", "node, web, false", "label, tier, true",
      "label, tier=front, true", "label, tier=back, false", "label, other, false", "label, name=web, true",
      "container, web, false", "volume, web, false", "event, create, true", "event, update, false", "scope, local, false"})
  void filtersMatchPrefixesAndLabels(String key, String value, boolean wanted) {
    assertThat(new EventFilter(new Filters(Map.of(key, List.of(value)))).fits(EVENT)).isEqualTo(wanted);
  }

  private static Node manager(String id, String status) throws TextFormat.ParseException {
    return TextFormat.parse("id: '" + id + "' description { hostname: 'host-" + id + "' } manager_status { " + status
        + " }", Node.class);
  }

  @Test
  void leaderAndReachabilityAreEvents() throws Exception {
    ManagerChanges changes = new ManagerChanges(new Managers(() -> null));
    assertThat(changes.compare(List.of(manager("a", "leader: true reachability: REACHABLE"),
        manager("b", "reachability: REACHABLE")), 1)).isEmpty();
    assertThat(changes.compare(List.of(manager("a", "reachability: UNREACHABLE"),
        manager("b", "leader: true reachability: REACHABLE"), manager("c", "reachability: REACHABLE")), 2))
        .extracting(ClusterEvent::id, ClusterEvent::attributes).containsExactly(
            tuple("a", Map.of("name", "host-a", "leader.old", "true", "leader.new", "false",
                "reachability.old", "reachable", "reachability.new", "unreachable")),
            tuple("b", Map.of("name", "host-b", "leader.old", "false", "leader.new", "true")));
    assertThat(changes.compare(List.of(manager("b", "leader: true reachability: REACHABLE")), 3)).isEmpty();
  }
}
