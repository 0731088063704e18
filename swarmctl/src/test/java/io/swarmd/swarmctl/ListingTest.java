package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeSpec.Membership;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Secret;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Formats, filters and repetition, which all lists support. */
class ListingTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @BeforeEach
  void nodes() {
    line.control.nodes.add(node("n1", "alpha", NodeStatus.State.READY));
    line.control.nodes.add(node("n2", "beta", NodeStatus.State.DOWN));
  }

  private static Node node(String id, String name, NodeStatus.State state) {
    Node.Builder node = Node.newBuilder().setId(id).setRole(NodeRole.WORKER);
    node.getSpecBuilder().setMembership(Membership.ACCEPTED).setAvailability(Availability.ACTIVE)
        .getAnnotationsBuilder().putLabels("zone", "a");
    node.getStatusBuilder().setState(state).setAddr("10.0.0.1");
    node.getDescriptionBuilder().setHostname(name).getEngineBuilder().setEngineVersion("28.0");
    return node.build();
  }

  @Test
  void wideTablesHaveMoreColumns() {
    assertThat(line.shows("node", "ls", "--format", "wide")).isEqualTo("""
        ID  Name   Membership  Status  Availability  Manager Status  Engine Version  Address   Labels  Version
        --  ----   ----------  ------  ------------  --------------  --------------  -------   ------  -------
        n1  alpha  ACCEPTED    READY   ACTIVE                        28.0            10.0.0.1  zone=a \s
        n2  beta   ACCEPTED    DOWN    ACTIVE                        28.0            10.0.0.1  zone=a \s
        """);
  }

  @Test
  void versionsAreShownWhileTheyDiffer() {
    line.control.nodes.add(swarmd("n3", 5, "0.5.20270105.080000"));
    assertThat(line.shows("node", "ls")).as("Engines have no version of swarmd").doesNotContain("Version");

    line.control.nodes.add(swarmd("n4", 0, ""));
    assertThat(line.shows("node", "ls").lines().map(String::strip)).satisfiesExactly(
        titles -> assertThat(titles).endsWith("Manager Status  Version"), _ -> { },
        engine -> assertThat(engine).endsWith("ACTIVE"), engine -> assertThat(engine).endsWith("ACTIVE"),
        upgraded -> assertThat(upgraded).endsWith(" 0.5.20270105.080000"),
        old -> assertThat(old).endsWith(" before 0.4"));
  }

  private static Node swarmd(String id, int release, String version) {
    Node.Builder node = node(id, id, NodeStatus.State.READY).toBuilder();
    node.getDescriptionBuilder().setCanManage(true).setRelease(release).setVersion(version);
    return node.build();
  }

  @Test
  void templatesUseColumnTitles() {
    assertThat(line.shows("node", "ls", "--format", "{{.ID}} {{upper .Hostname}} {{.ManagerStatus}}."))
        .isEqualTo("n1 ALPHA .\nn2 BETA .\n");
    assertThat(line.shows("node", "ls", "--format", "table {{.Name}}\\t{{lower .Status}}"))
        .isEqualTo("Name   status\nalpha  ready\nbeta   down\n");
    assertThat(line.shows("node", "ls", "--format", "{{json .}}").lines().findFirst().orElseThrow())
        .startsWith("{\"ID\":\"n1\",\"Name\":\"alpha\"");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "{{.Nme}} | can't evaluate field Nme: there are only ID, Name, Membership, Status",
      "{{.ID | the action is not closed",
      "yaml | must be table, wide, json or a template such as '{{.ID}}'"})
  void unknownFormatsAreRefused(String form, String reason) {
    assertThat(line.run("node", "ls", "--format", form)).isEqualTo(255);
    assertThat(line.err).startsWith("Error: invalid argument \"" + form + "\" for \"--format\" flag: ")
        .contains(reason);
  }

  @Test
  void oneObjectIsShownByATemplateOfItsFields() {
    assertThat(line.shows("node", "inspect", "n1", "n2", "--format",
        "{{.id}} {{.spec.annotations.labels.zone}} {{.status.state}}{{if .managerStatus}} manager{{end}}"))
        .isEqualTo("n1 a READY\nn2 a DOWN\n");
    assertThat(line.run("node", "inspect", "n1", "--format", "{{.Key}}")).isEqualTo(255);
    assertThat(line.err).contains("can't evaluate field Key: there are only id, meta, spec");
  }

  @Test
  void filtersAreSentToManagers() {
    line.shows("node", "ls", "-f", "name=al", "--filter", "role=manager", "--filter", "node.label=zone=a",
        "--filter", "label=ssd");
    assertThat(line.control.questions.getLast()).isEqualTo(ListNodesRequest.newBuilder().setFilters(
        ListNodesRequest.Filters.newBuilder().addNamePrefixes("al").addRoles(NodeRole.MANAGER)
            .putNodeLabels("zone", "a").putLabels("ssd", "")).build());
    line.shows("secret", "ls", "--filter", "id=ab", "--filter", "label=x=y");
    assertThat(line.control.questions.getLast()).isEqualTo(ListSecretsRequest.newBuilder().setFilters(
        ListSecretsRequest.Filters.newBuilder().addIdPrefixes("ab").putLabels("x", "y")).build());
  }

  @Test
  void unsupportedFiltersAreAppliedLocally() {
    for (String name : new String[] {"front", "back", "other"}) {
      Network.Builder network = Network.newBuilder().setId(name + "-id");
      network.getSpecBuilder().getAnnotationsBuilder().setName(name);
      network.getDriverStateBuilder().setName(name.equals("back") ? "macvlan" : "overlay");
      line.control.networks.add(network.build());
    }
    assertThat(line.shows("network", "ls", "-q", "-f", "name=on", "-f", "name=ack")).isEqualTo("front-id\nback-id\n");
    assertThat(line.shows("network", "ls", "-q", "-f", "name=on", "-f", "name=ack", "-f", "driver=overlay"))
        .isEqualTo("front-id\n");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "rank=1 | unknown key 'rank': valid keys are id, label, membership, name, node.label, role",
      "name | must be key=value, with one of the keys id, label, membership, name, node.label, role",
      "role=king | must be manager or worker"})
  void unknownFiltersAreRefused(String filter, String reason) {
    line.fails("invalid argument \"" + filter + "\" for \"-f, --filter\" flag: " + reason,
        "node", "ls", "--filter", filter);
    assertThat(line.control.questions).isEmpty();
  }

  @Test
  void statesAreColouredOnRequest() {
    assertThat(line.shows("node", "ls")).doesNotContain("\u001b");
    line.environment.put("CLICOLOR_FORCE", "1");
    assertThat(line.shows("node", "ls").lines().skip(2)).containsExactly(
        "n1  alpha  ACCEPTED    \u001b[32mREADY\u001b[0m   \u001b[32mACTIVE\u001b[0m        ",
        "n2  beta   ACCEPTED    \u001b[31mDOWN\u001b[0m    \u001b[32mACTIVE\u001b[0m        ");
    line.environment.put("NO_COLOR", "1");
    assertThat(line.shows("node", "ls")).doesNotContain("\u001b");
  }

  @Test
  void watchedListPrintsChangedRows() {
    line.control.onQuestion = () -> {
      switch (line.control.questions.size()) {
        case 3 -> line.control.nodes.set(1, node("n2", "beta", NodeStatus.State.READY));
        case 5 -> throw Status.UNAVAILABLE.withDescription("gone").asRuntimeException();
        default -> { }
      }
    };
    assertThat(line.run("node", "ls", "--watch", "--format", "{{.ID}} {{.Status}}")).isEqualTo(255);
    assertThat(line.out).isEqualTo("n1 READY\nn2 DOWN\nn2 READY\n");
  }

  @Test
  void agesAreNoChange() {
    Secret.Builder secret = Secret.newBuilder().setId("s1");
    secret.getSpecBuilder().getAnnotationsBuilder().setName("one");
    secret.getMetaBuilder().setCreatedAt(line.ago(Duration.ofSeconds(1)));
    line.control.secrets.add(secret.build());
    line.control.onQuestion = () -> {
      if (line.control.questions.size() == 4) {
        throw Status.UNAVAILABLE.asRuntimeException();
      }
    };
    assertThat(line.run("secret", "ls", "--watch")).isEqualTo(255);
    assertThat(line.out.lines()).hasSize(3);
  }

  @Test
  void commandContinuesAfterAFailedObject() {
    assertThat(line.run("node", "rm", "nobody", "n1", "none", "n2")).isEqualTo(255);
    assertThat(line.err).isEqualTo("Error: node nobody not found\nError: node none not found\n");
    assertThat(line.control.changes).hasSize(2);
    assertThat(line.run("node", "inspect", "n1", "nobody", "n2", "--format", "{{.id}}")).isEqualTo(255);
    assertThat(line.out).isEqualTo("n1\nn2\n");
  }
}
