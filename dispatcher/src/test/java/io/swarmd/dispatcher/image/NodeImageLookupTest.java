package io.swarmd.dispatcher.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.RegistryAnswer;
import io.swarmd.api.v1.ResolvedImage;
import io.swarmd.dispatcher.Samples;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.data.plan.DeclaredVolumes;
import io.swarmd.model.image.PullFailureKind;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client calls the manager n1; n2 and n3 are workers. */
class NodeImageLookupTest {

  private static final String TAG = "registry.example/app:1";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final ScriptedNodes nodes = new ScriptedNodes();
  private final NodeImageLookup lookup = new NodeImageLookup(environment, store.store(), nodes);

  @BeforeEach
  void addNodes() {
    List.of("n1", "n2", "n3").forEach(id -> store.commit(ImageFinderTest.node(id, "x86_64")));
  }

  private static ServiceSpec spec(String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec.build();
  }

  private ServiceSpec resolved(ServiceSpec spec) {
    return ResolvedImages.with(spec, lookup.resolve(spec, "n1", false).resultNow().image());
  }

  private String resolution(ServiceSpec spec) {
    return ResolvedImages.exactReference(resolved(spec).getTask().getContainer());
  }

  private void registryFails(String error) {
    RegistryAnswer failure = RegistryAnswer.newBuilder().setError(error).setReason(PullFailureKind.of(500, error).name()).build();
    List.of("n1", "n2", "n3").forEach(id -> nodes.registry.put(id, failure));
  }

  private void registryResponds(String nodeId) {
    nodes.registry.put(nodeId, RegistryAnswer.newBuilder().setDigest("sha256:pushed").build());
  }

  private Optional<ImageLookup.Missing> missing() {
    return lookup.findMissing(spec(TAG), "n1").resultNow();
  }

  @Test
  void theRegistryComesFirstThenTheCalledManagerThenOtherNodes() {
    registryFails("manifest unknown");
    nodes.put("n2", TAG, ScriptedNodes.image("newer", false, 2));
    assertThat(resolution(spec(TAG))).isEqualTo("sha256:id-newer");
    nodes.put("n1", TAG, ScriptedNodes.image("older", false, 1));
    assertThat(resolution(spec(TAG))).isEqualTo("sha256:id-older");
    assertThat(lookup.resolve(spec(TAG), "n2", false).resultNow().image()).map(ResolvedImage::getId)
        .contains("sha256:id-newer");
    registryResponds("n1");
    assertThat(resolution(spec(TAG))).isEqualTo(TAG + "@sha256:pushed");
  }

  @Test
  void theManagersBuildWithAPlainNameTakesOneCall() {
    nodes.put("n1", "app", ScriptedNodes.image("built", false, 1));
    assertThat(resolution(spec("app"))).isEqualTo("sha256:id-built");
    assertThat(nodes.calls).containsExactly("has n1 app");
  }

  @Test
  void aCopyThatTheManagerReceivedDoesNotHideANewBuild() {
    registryFails("denied");
    nodes.put("n1", "app", ScriptedNodes.image("received", false, 2).toBuilder().setTaggedBySwarmd(true).build());
    nodes.put("n3", "app", ScriptedNodes.image("built", false, 1));
    ServiceSpec running = resolved(spec("app"));
    nodes.away.add("n3");
    assertThat(resolution(running)).isEqualTo("sha256:id-built");
  }

  @Test
  void anOutageOfTheRegistryBringsNoUnpushedBuild() {
    nodes.put("n2", TAG, ScriptedNodes.image("unpushed", false, 1));
    assertThat(resolution(spec(TAG))).as("silence means unknown").isEqualTo(TAG);
    environment.runFor(Duration.ofMinutes(2));
    registryResponds("n1");
    ServiceSpec running = resolved(spec(TAG));
    nodes.put("n1", TAG, ScriptedNodes.image("leftover", false, 1));
    registryFails("connection refused");
    assertKeepsDigest(running, "connection refused");
    nodes.registry.clear();
    assertKeepsDigest(running, "the registry did not respond in time");
  }

  private void assertKeepsDigest(ServiceSpec spec, String reason) {
    ImageLookup.Resolution resolution = lookup.resolveAgain(spec, "n1", TAG + "@sha256:pushed").resultNow();
    assertThat(resolution.image()).map(ResolvedImage::getDigest).contains("sha256:pushed");
    assertThat(resolution.registryFailure()).contains(reason);
  }

  @Test
  void aDigestInTheSpecStaysInAnOutageUnlessItWasBuilt() {
    registryFails("connection refused");
    nodes.put("n1", TAG, ScriptedNodes.image("rebuilt", false, 2));
    nodes.put("n2", TAG + "@sha256:pushed", ScriptedNodes.image("pushed", true, 1));
    assertKeepsDigest(spec(TAG), "connection refused");

    nodes.put("n2", TAG + "@sha256:built", ScriptedNodes.image("built", false, 1));
    assertThat(lookup.resolveAgain(spec(TAG), "n1", TAG + "@sha256:built").resultNow().image()).map(ResolvedImage::getId)
        .contains("sha256:id-rebuilt");
  }

  @Test
  void aNodeThatQueriesNoRegistryIsNoOutage() {
    registryResponds("n1");
    ServiceSpec running = resolved(spec(TAG));
    nodes.registry.put("n1", RegistryAnswer.getDefaultInstance());
    assertThat(lookup.resolveAgain(running, "n1", TAG + "@sha256:pushed").resultNow().image()).isEmpty();
  }

  @Test
  void createsWaitForASilentRegistryOnceAMinute() {
    assertThat(lookup.resolve(spec(TAG), "n1", true).resultNow().image()).isEmpty();
    registryResponds("n1");
    assertThat(lookup.resolve(spec(TAG), "n1", true).resultNow().image()).isEmpty();
    environment.runFor(Duration.ofSeconds(61));
    assertThat(lookup.resolve(spec(TAG), "n1", true).resultNow().image()).isPresent();
  }

  @Test
  void anImageIsMissingOnlyIfEveryNodeSaysSo() {
    assertThat(missing()).as("the registry is silent").isEmpty();
    environment.runFor(Duration.ofMinutes(2));
    registryFails("connection refused");
    assertThat(missing()).map(ImageLookup.Missing::isFinal).contains(false);
    registryResponds("n3");
    assertThat(missing()).as("one node can pull it").isEmpty();
    registryFails("manifest unknown");
    assertThat(missing()).map(ImageLookup.Missing::isFinal).contains(true);

    nodes.away.add("n2");
    assertThat(missing()).as("one node is silent").isEmpty();
    nodes.away.clear();
    nodes.put("n2", TAG, ScriptedNodes.image("pulled", true, 1));
    assertThat(missing()).as("one node has it").isEmpty();
    nodes.forget("n2");
    store.commit(Samples.node("stock", NodeStatus.State.READY));
    assertThat(missing()).as("a stock Engine may have it").isEmpty();
  }

  @Test
  void volumesAreUnknownWhileAnActiveNodeIsSilent() {
    assertThat(lookup.findVolumes(spec(TAG), "n1").resultNow()).isEqualTo(DeclaredVolumes.of(List.of(), List.of()));
    nodes.away.addAll(List.of("n2", "n3"));
    Node.Builder paused = store.get(Table.NODE, "n3").toBuilder();
    paused.getSpecBuilder().setAvailability(NodeSpec.Availability.PAUSE);
    store.commit(paused.build());
    assertThat(lookup.findVolumes(spec(TAG), "n1").resultNow().silentNodes()).containsExactly("n2");
    nodes.away.remove("n3");
    nodes.put("n3", TAG, ScriptedNodes.image("pulled", true, 1).toBuilder().addVolumes("/data").build());
    assertThat(lookup.findVolumes(spec(TAG), "n1").resultNow().paths()).containsExactly("/data");
  }

  private String warning(String image) {
    return lookup.resolve(spec(image), "n1", false).resultNow().warning().orElse("");
  }

  @Test
  void fallbacksToAnotherImageHaveAWarning() {
    registryFails("connection refused");
    assertThat(warning(TAG)).as("there is no other image").isEmpty();
    nodes.put("n2", TAG, ScriptedNodes.image("pulled", true, 1));
    assertThat(warning(TAG)).contains("outdated copy of " + TAG, "connection refused");
    nodes.put("n1", TAG, ScriptedNodes.image("built", false, 1));
    assertThat(warning(TAG)).contains("a node's own image " + TAG, "connection refused");
    nodes.put("n2", "app", ScriptedNodes.image("built", false, 1));
    assertThat(warning("app")).as("nobody can push to it").isEmpty();

    registryResponds("n1");
    assertThat(warning(TAG)).isEmpty();
  }

  @Test
  void anImageOfUnknownOriginIsABuildIfTheRegistryLacksItsDigest() {
    registryResponds("n1");
    nodes.put("n1", "redis", ScriptedNodes.image("here", true, 1).toBuilder().setOriginUnknown(true).build());
    assertThat(resolution(spec("redis"))).as("an outdated pull").isEqualTo("redis:latest@sha256:pushed");
    assertThat(warning("redis")).isEmpty();

    RegistryAnswer.Builder refusal = RegistryAnswer.newBuilder().setError("refused");
    nodes.registryByReference.put("redis@sha256:id-here", refusal.setReason("DENIED").build());
    assertThat(resolution(spec("redis"))).isEqualTo("sha256:id-here");

    nodes.registryByReference.put("redis@sha256:id-here", refusal.setReason("LIMIT").build());
    assertThat(resolution(spec("redis"))).as("as if the first lookup had failed").isEqualTo("sha256:id-here");
  }

  @Test
  void theReasonCodeOverridesTheText() {
    registryFails("not found");
    nodes.registry.put("n1", RegistryAnswer.newBuilder().setError("not found").setReason("OTHER").build());
    assertThat(missing()).map(ImageLookup.Missing::isFinal).contains(false);
  }
}
