package io.swarmd.dockerapi.volume;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.TextFormat;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.VolumeUser;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(TEST_SECONDS)
class VolumesTest {

  private static final String DATA = """
      id: 'id1' meta { version { index: 12 } created_at { seconds: 1767225600 } updated_at { seconds: 1767225601 } }
      spec {
        annotations { name: 'data' } driver { name: 'folders' } group: 'g'
        access_mode { mount {} } capacity_range { required_bytes: 1 } secrets { key: 'k' secret: 's1' }
        AccessibilityRequirements { requisite { segments { key: 'zone' value: 'a' } } }
      }
      volume_info { capacity_bytes: 1 volume_id: 'v1' accessible_topology {} }
      publish_status { node_id: 'n1' state: PUBLISHED }
      """;

  private FakeNode node;

  @BeforeEach
  void start() throws Exception {
    node = new FakeNode(true);
    node.engine.add("near");
    node.cluster.add(TextFormat.parse(DATA, Volume.class));
    node.cluster.add(TextFormat.parse("id: 'id2' spec { annotations { name: 'waits' labels { key: 'a' value: 'b' } } "
        + "driver { name: 'disks' } availability: PAUSE } message: 'no node has the driver'", Volume.class));
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  private void withoutEngine() throws Exception {
    List<Volume> cluster = List.copyOf(node.cluster);
    node.close();
    node = new FakeNode(false);
    node.cluster.addAll(cluster);
  }

  private List<String> names(String path) throws IOException {
    return new JsonMapper().readTree(node.request("GET " + path).substring(4).replace('\'', '"')).path("Volumes")
        .findValuesAsText("Name");
  }

  @Test
  @Tag("cluster-volumes-40")
  void volumeIsShownAsDockerExpectsIt() throws IOException {
    assertThat(node.request("GET /volumes/data")).isEqualTo("200 {'Name':'data','Labels':null,'Driver':'folders','Options':null,"
        + "'Mountpoint':'','Scope':'global','CreatedAt':'2026-01-01T00:00:00Z','ClusterVolume':{'ID':'id1',"
        + "'Version':{'Index':12},'CreatedAt':'2026-01-01T00:00:00Z','UpdatedAt':'2026-01-01T00:00:01Z',"
        + "'Spec':{'Group':'g','AccessMode':{"
        + "'Scope':'single','Sharing':'none','MountVolume':{}},'AccessibilityRequirements':{'Requisite':[{'Segments':"
        + "{'zone':'a'}}]},'CapacityRange':{'RequiredBytes':1,'LimitBytes':0},'Secrets':[{'Key':'k','Secret':'s1'}],"
        + "'Availability':'active'},'PublishStatus':[{'NodeID':'n1','State':'published'}],"
        + "'Info':{'CapacityBytes':1,'VolumeID':'v1','AccessibleTopology':[{}]}}}");
    assertThat(node.request("GET /volumes/id1")).isEqualTo(node.request("GET /volumes/data"));
  }

  /** In a list only the availability has room for the reason. */
  @Test
  void reasonOfAWaitingVolumeIsShown() throws IOException {
    assertThat(node.request("GET /volumes/waits")).contains("'Status':{'Message':'no node has the driver'}",
        "'Availability':'pause'");
    assertThat(node.request("GET /volumes")).contains("'Availability':'pause (no node has the driver)'",
        "'Availability':'active'");
  }

  @Test
  void listHasTheEnginesVolumesFirst() throws Exception {
    assertThat(names("/volumes")).containsExactly("near", "data", "waits");
    assertThat(names("/v1.41/volumes")).containsExactly("near");
    node.hasLeader = false;
    assertThat(node.request("GET /volumes")).startsWith("200").contains("'near'", "the managers have no leader");
    node.isManager = false;
    assertThat(node.request("GET /volumes")).isEqualTo("200 {'Warnings':null,'Volumes':[{'Name':'near','Driver':'local'}]}");
    node.isManager = true;
    node.hasLeader = true;
    withoutEngine();
    assertThat(names("/volumes")).containsExactly("data", "waits");
    node.isManager = false;
    assertThat(node.request("GET /volumes")).isEqualTo("200 {'Volumes':[],'Warnings':null}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "{'name':['^da']} | data", "{'driver':['folders:latest']} | data", "{'label':['a=b']} | waits",
      "{'dangling':['true']} | waits", "{'dangling':['0']} | data", "{'name':['x']} | ~~"})
  void listIsFiltered(String filters, String found) throws Exception {
    withoutEngine();
    assertThat(String.join(",",
        names("/volumes?filters=" + URLEncoder.encode(filters.replace('\'', '"'), StandardCharsets.UTF_8)))).isEqualTo(found);
  }

  @Test
  void localVolumeHidesClusterVolumeOfSameName() throws IOException {
    node.engine.add("data");
    assertThat(node.request("GET /volumes/data")).isEqualTo("200 {'Name':'data','Driver':'local'}");
    assertThat(node.request("DELETE /volumes/data?force=1")).startsWith("204");
    assertThat(node.changes).isEmpty();
    assertThat(node.request("GET /volumes/data")).contains("'Driver':'folders'");
  }

  @Test
  void creationWithClusterSpecIsForTheCluster() throws Exception {
    String body = "{'Name':'new','Driver':'folders','DriverOpts':{'fast':'yes'},'Labels':{'a':'b'},'ClusterVolumeSpec':"
        + "{'AccessMode':{'Scope':'multi','Sharing':'onewriter','BlockVolume':{}},'CapacityRange':{'RequiredBytes':5},"
        + "'Availability':'drain'}}";
    assertThat(node.request("POST /v1.42/volumes/create", body)).startsWith("201").contains("'Name':'new'", "'ID':'new-id'");
    assertThat(node.changes).containsExactly(CreateVolumeRequest.newBuilder().setSpec(TextFormat.parse("""
        annotations { name: 'new' labels { key: 'a' value: 'b' } }
        driver { name: 'folders' options { key: 'fast' value: 'yes' } }
        access_mode { scope: MULTI_NODE sharing: ONE_WRITER block {} } capacity_range { required_bytes: 5 } availability: DRAIN
        """, VolumeSpec.class)).build());
    assertThat(node.engine).containsExactly("near");

    assertThat(node.request("POST /volumes/create", body.replace("'drain'", "'sleep'"))).startsWith("400")
        .contains("ClusterVolumeSpec.Availability: \\'sleep\\' is not one of active, pause, drain");
    for (String driver : List.of("'local'", "''")) {
      assertThat(node.request("POST /volumes/create", body.replace("'folders'", driver))).startsWith("400")
          .contains("specify a CSI plugin with --driver");
    }
    node.isManager = false;
    assertThat(node.request("POST /volumes/create", body)).startsWith("503");
  }

  /** Docker leaves out the cluster's part if only options or secrets are given. */
  @Test
  void otherCreationIsForTheEngine() throws Exception {
    assertThat(node.request("POST /volumes/create", "{'Name':'mine','Driver':'local'}")).startsWith("201");
    assertThat(node.engine).containsExactly("near", "mine");
    assertThat(node.request("POST /volumes/create", "{'Name':'new','Driver':'folders'}")).startsWith("400")
        .contains("capability; for a cluster volume, add --type mount or --type block");
    withoutEngine();
    assertThat(node.request("POST /volumes/create", "{'Name':'new','Driver':'folders'}")).startsWith("501")
        .contains("a cluster volume needs --type");
    assertThat(node.changes).isEmpty();
  }

  /** Docker sends the whole spec, other programs only what they change. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "{'Spec':{'Availability':'drain'}} | availability: DRAIN",
      "{'Spec':{'Group':'g','AccessMode':{'Scope':'single','MountVolume':{}},'Availability':'pause (busy)'}} "
          + "| availability: PAUSE",
      "{} | availability: ACTIVE",
      "{'Spec':{'Group':'other'}} | group: 'other'"})
  void updateKeepsOmittedFields(String body, String change) throws Exception {
    for (String reference : List.of("id1", "data")) {
      assertThat(node.request("PUT /volumes/" + reference + "?version=12", body)).startsWith("200");
      VolumeSpec.Builder spec = TextFormat.parse(DATA, Volume.class).getSpec().toBuilder();
      TextFormat.merge(change, spec);
      assertThat(node.changes.removeLast()).isEqualTo(UpdateVolumeRequest.newBuilder().setVolumeId("id1")
          .setVolumeVersion(TextFormat.parse("index: 12", io.swarmd.api.Version.class)).setSpec(spec).build());
    }
  }

  @Test
  void updateNeedsVersionVolumeAndManager() throws IOException {
    assertThat(node.request("PUT /volumes/data", "{}")).startsWith("400 {'message':'invalid swarm object version");
    assertThat(node.request("PUT /volumes/near?version=1", "{}")).isEqualTo("404 {'message':'volume near not found'}");
    node.isManager = false;
    assertThat(node.request("PUT /volumes/data?version=1", "{}")).startsWith("503");
  }

  @Test
  void removalReachesTheOwner() throws Exception {
    assertThat(node.request("DELETE /volumes/data")).startsWith("204");
    assertThat(node.request("DELETE /volumes/id2?force=true")).startsWith("204");
    assertThat(node.changes).containsExactly(RemoveVolumeRequest.newBuilder().setVolumeId("id1").build(),
        RemoveVolumeRequest.newBuilder().setVolumeId("id2").setForce(true).build());
    assertThat(node.request("DELETE /volumes/near")).startsWith("204");
    assertThat(node.engine).isEmpty();
    assertThat(node.request("DELETE /volumes/near")).isEqualTo("404 {'message':'get near: no such volume'}");
    assertThat(node.request("DELETE /volumes/near?force=1")).startsWith("204");
    withoutEngine();
    assertThat(node.request("DELETE /volumes/near")).isEqualTo("404 {'message':'volume near not found'}");
    assertThat(node.request("DELETE /volumes/near?force=1")).startsWith("204");
    assertThat(node.request("GET /volumes/near")).isEqualTo("404 {'message':'volume near not found'}");
  }

  /** Clients before 1.42 know nothing of cluster volumes. */
  @Test
  void olderClientsReachOnlyTheEngine() throws IOException {
    assertThat(node.request("GET /v1.41/volumes/data")).startsWith("404");
    assertThat(node.request("DELETE /v1.41/volumes/data")).startsWith("404");
    assertThat(node.request("POST /v1.41/volumes/create", "{'Name':'b','Driver':'local','ClusterVolumeSpec':{}}"))
        .startsWith("201");
    assertThat(node.engine).containsExactly("near", "b");
    assertThat(node.changes).isEmpty();
  }

  @Test
  void removalOnTheHomeRemovesTheHomeUnlessAServiceMountsIt() throws IOException {
    LocalVolume unused = LocalVolume.newBuilder().setNodeId("m1").build();
    node.homes.put("near", unused.toBuilder().addUsers(VolumeUser.newBuilder().setServiceName("db")).build());
    assertThat(node.request("DELETE /volumes/near?force=1"))
        .isEqualTo("409 {'message':'remove near: volume is in use - [service db]'}");
    node.homes.put("near", unused);
    node.hasLeader = false;
    assertThat(node.request("DELETE /volumes/near")).startsWith("503");
    assertThat(node.engine).contains("near");
    node.hasLeader = true;
    assertThat(node.request("DELETE /volumes/near")).startsWith("204");
    assertThat(node.engine).isEmpty();
    assertThat(node.homes).isEmpty();
  }

  @Test
  void removalOfACopyKeepsTheHome() throws IOException {
    node.homes.put("near", LocalVolume.newBuilder().setNodeId("w1").build());
    assertThat(node.request("DELETE /volumes/near")).startsWith("204");
    assertThat(node.homes).containsKey("near");
  }
}
