package io.swarmd.model.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.release.Release;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeChecksTest {

  private static final HomeData HOME = HomeData.confirmed("data", 2).copiedBy("known");

  private static Optional<String> problem(HomeData home, Optional<VolumeCopy> copy) {
    return VolumeChecks.problem(home.claim().setName("db").setNodeName("a").build(), copy);
  }

  private static Optional<VolumeCopy> copy(String identity, long generation, String sentBy) {
    VolumeStamp.Builder stamp = VolumeStamp.newBuilder().setIdentity(identity).setGeneration(generation);
    if (!sentBy.isEmpty()) {
      stamp.setState(VolumeStamp.State.SENT).setMoveId(sentBy).setSentTo("b");
    }
    return Optional.of(VolumeCopy.newBuilder().setStamp(stamp).build());
  }

  @ParameterizedTest
  @CsvSource({"2, ''", "3, ''", "2, known"})
  void theLatestCopyPassesAlsoAfterACancelledMove(long generation, String sentBy) {
    assertThat(problem(HOME, copy("data", generation, sentBy))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"other, 2, '', was replaced by another", "data, 1, '', is an older copy", "data, 2, unknown, has moved to b"})
  void otherCopiesAreRefused(String identity, long generation, String sentBy, String reason) {
    assertThat(problem(HOME, copy(identity, generation, sentBy)).orElseThrow()).contains(reason, "swarmctl volume home db");
  }

  @Test
  void onlyANewHomeMayStartEmpty() {
    assertThat(problem(HomeData.NEW, Optional.empty())).isEmpty();
    assertThat(problem(HOME.reset(), Optional.empty())).isEmpty();
    assertThat(problem(HOME, Optional.empty()).orElseThrow()).contains("a has lost volume db", "swarmctl volume restore db");
  }

  @Test
  void aRestoredHomeWaitsUntilItIsVerified() {
    HomeData restored = HOME.unverified();
    assertThat(problem(restored, copy("data", 2, "")).orElseThrow()).contains("is not verified yet");
    assertThat(problem(restored.blockedBy("b is down"), copy("data", 2, ""))).contains("b is down");
    assertThat(restored.verified()).isEqualTo(HomeData.confirmed("data", 2));
    assertThat(HomeData.NEW.unverified().verified()).isEqualTo(HomeData.NEW);
  }

  @Test
  void aMoveRaisesTheGenerationIfTheTargetStampsItsVolumes() {
    Node.Builder target = Node.newBuilder();
    target.getDescriptionBuilder().setCanManage(true).setRelease(Release.CURRENT.number()).getEngineBuilder()
        .putLabels(Sticky.COPIES_LABEL, "true");
    assertThat(HOME.movedTo(target.build())).isEqualTo(HomeData.confirmed("data", 3));
    target.getDescriptionBuilder().clearEngine();
    assertThat(HOME.movedTo(target.build())).isEqualTo(HOME.reset());
  }
}
