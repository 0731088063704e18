package io.swarmd.dockerapi.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.TextFormat;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.object.StoredSpecs;
import io.swarmd.testtools.Seeds;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients read a service, change some fields and send all of it back. Fields that their API version does not have keep their
 * values.
 */
@Timeout(120)
@Tag("longer")
class ReadChangeWriteTest {

  /** More specs with {@code -Dspecs=1000 -Dsimulation.seed=8}. */
  private static final int SPECS = Integer.getInteger("specs", 8);
  private static final long SEED = 7;
  private static final String SWAP = "resources { limits { memory_bytes: 64000000 } swap_bytes { value: 1 } "
      + "memory_swappiness { value: 0 } }";

  private static PopulatedCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new PopulatedCluster(Seeds.one(SEED));
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  static Stream<Integer> versions() {
    return Stream.iterate(ApiVersion.OLDEST.minor(), minor -> minor <= ApiVersion.NEWEST.minor(), minor -> minor + 1);
  }

  /** Returns what a client sees of a stored spec. */
  private static ObjectNode shown(ServiceSpec spec, int minor) throws Exception {
    cluster.store(Service.newBuilder().setSpec(spec).build());
    return (ObjectNode) cluster.get("/services/one", minor).get("Spec");
  }

  /** Returns the stored spec after a client sent this one. */
  private static ServiceSpec updated(ObjectNode spec, int minor) throws Exception {
    Service before = cluster.stored(Service.getDefaultInstance());
    PopulatedCluster.accepted(cluster.post("/services/one/update?version=1", minor, spec));
    ServiceSpec after = cluster.stored(Service.getDefaultInstance()).getSpec();
    cluster.store(before);
    return after;
  }

  private static ServiceSpec updated(ServiceSpec stored, int minor, Consumer<ObjectNode> change) throws Exception {
    ObjectNode spec = shown(stored, minor);
    change.accept(spec);
    return updated(spec, minor);
  }

  private static JsonNode json(String text) throws Exception {
    return new JsonMapper().readTree(text.replace('\'', '"'));
  }

  @ParameterizedTest
  @MethodSource("versions")
  @Tag(Seeds.TAG)
  void unchangedSpecStaysTheSame(int minor) throws Exception {
    long seed = Seeds.one(SEED);
    Random chance = new Random(seed);
    for (int number = 0; number < SPECS; number++) {
      ServiceSpec stored = StoredSpecs.service(chance, number % 2 == 0);
      assertThat(updated(stored, minor, spec -> { })).as("%s of seed %s", number, seed).isEqualTo(stored);
      ObjectNode known = GoClient.roundTrip(shown(stored, minor), minor);
      assertThat(updated(known, minor)).as("%s of seed %s, by a program of then", number, seed).isEqualTo(stored);
    }
  }

  @ParameterizedTest
  @MethodSource("versions")
  void scalingKeepsOtherFields(int minor) throws Exception {
    ServiceSpec.Builder stored = StoredSpecs.service(new Random(Seeds.one(SEED)), true).toBuilder();
    stored.getReplicatedBuilder().setReplicas(2);
    ObjectNode spec = GoClient.roundTrip(shown(stored.build(), minor), minor);
    ((ObjectNode) spec.path("Mode").path("Replicated")).put("Replicas", 5);
    stored.getReplicatedBuilder().setReplicas(5);
    assertThat(updated(spec, minor)).isEqualTo(stored.build());
  }

  /** Clients can remove members that they know, together with fields that depend on them. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "50 | {} | container { healthcheck { test: 'x' start_interval { seconds: 1 } } } | container {}",
      "43 | {} | container { healthcheck { test: 'x' start_interval { seconds: 1 } } } | container {}",
      "43 | {} | container { privileges { selinux_context {} no_new_privileges: true } } "
          + "| container { privileges { no_new_privileges: true } }",
      "44 | {} | container { privileges { selinux_context {} no_new_privileges: true } } | container {}",
      "50 | {} | container {} " + SWAP + " | container {} resources { memory_swappiness { value: 0 } }",
      "52 | {} | container {} " + SWAP + " | container {}",
      "40 | {} | container { pidsLimit: 5 sysctls { key: 'a' value: 'b' } } "
          + "| container { pidsLimit: 5 }",
      "39 | {} | container { sysctls { key: 'a' value: 'b' } } | container { sysctls { key: 'a' value: 'b' } }",
      "41 | {} | container { pidsLimit: 5 sysctls { key: 'a' value: 'b' } } | container {}",
      "24 | {} | container { secrets { secret_id: 'a' file {} } } | container { secrets { secret_id: 'a' file {} } }",
      "25 | {} | container { secrets { secret_id: 'a' file {} } } | container {}",
      "45 | {'Mounts':[{'Target':'/b','Type':'tmpfs','TmpfsOptions':{}}]} "
          + "| container { mounts { target: '/a' consistency: CACHED } "
          + "mounts { target: '/b' type: TMPFS consistency: CACHED tmpfs_options { size_bytes: 1 options: 'exec' } } } "
          + "| container { mounts { target: '/b' type: TMPFS tmpfs_options { options: 'exec' } } }",
      "50 | {} | container { pull_options { registry_auth: 'e30=' } } "
          + "| container { pull_options { registry_auth: 'e30=' } }"})
  void omittedMembersAreRemovedOrKept(int minor, String container, String stored, String kept) throws Exception {
    shown(global(stored), minor);
    assertThat(updated((ObjectNode) json("{'Name':'web','Mode':{'Global':{}},'TaskTemplate':{'ContainerSpec':"
        + container + "}}"), minor)).isEqualTo(global(kept));
  }

  private static ServiceSpec global(String task) throws TextFormat.ParseException {
    return TextFormat.parse("annotations { name: 'web' } global {} task { " + task + " }", ServiceSpec.class);
  }

  /** Clients of 1.24 have the networks beside the task template. */
  @Test
  void oldClientsChangeNetworks() throws Exception {
    ServiceSpec.Builder stored = ServiceSpec.newBuilder();
    TextFormat.merge("annotations { name: 'web' } global {} task { container {} networks { target: 'text 0' "
        + "driver_attachment_opts { key: 'a' value: 'b' } } }", stored);
    JsonNode two = json("[{'Target':'text 0'},{'Target':'text 1'}]");
    ServiceSpec more = updated(stored.build(), 24, spec -> spec.set("Networks", two));
    stored.getTaskBuilder().addNetworksBuilder().setTarget("text 1");
    assertThat(more).isEqualTo(stored.build());
    assertThat(updated(stored.build(), 24, spec -> ((ObjectNode) spec.get("TaskTemplate")).putArray("Networks"))
        .getTask().getNetworksCount()).isZero();
    assertThat(updated(stored.build(), 24, spec -> {
      spec.remove("Networks");
      ((ObjectNode) spec.get("TaskTemplate")).remove("Networks");
    }).getTask().getNetworksCount()).isZero();
  }

  /** Clients up to 1.43 look for networks where they sent them. */
  @ParameterizedTest
  @ValueSource(ints = {25, 41, 43})
  void networksBesideTheTemplateStayThere(int minor) throws Exception {
    PopulatedCluster.accepted(cluster.post("/services/create", minor, json("{'Name':'web','Networks':[{'Target':'text 0'}],"
        + "'TaskTemplate':{'ContainerSpec':{'Image':'a'}}}")));
    JsonNode shown = cluster.get("/services/one", minor).get("Spec");
    assertThat(shown.get("Networks")).isEqualTo(json("[{'Target':'text 0'}]"));
    assertThat(shown.get("TaskTemplate").has("Networks")).isFalse();
  }

  /** Clients from 1.52 on expect networks only in the template, and managers allow changes only there. */
  @Test
  void newClientsSeeNetworksInTheTemplateOnly() throws Exception {
    ServiceSpec stored = global("container {}").toBuilder()
        .addNetworks(NetworkAttachmentConfig.newBuilder().setTarget("text 0")).build();
    ObjectNode shown = shown(stored, 52);
    assertThat(shown.has("Networks")).isFalse();
    assertThat(shown.at("/TaskTemplate/Networks")).isEqualTo(json("[{'Target':'text 0'}]"));
    assertThat(updated(shown, 52)).isEqualTo(stored);
    ((ArrayNode) shown.at("/TaskTemplate/Networks")).addObject().put("Target", "text 1");
    assertThat(updated(shown, 52)).isEqualTo(
        global("container {} networks { target: 'text 0' } networks { target: 'text 1' }"));
  }
}
