package io.swarmd.network.tunnel;

import static io.swarmd.api.v1.NetworkNode.Encryption.SUPPORTED;
import static io.swarmd.api.v1.NetworkNode.Encryption.UNKNOWN;
import static io.swarmd.api.v1.NetworkNode.Encryption.UNSUPPORTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkNode.Encryption;
import io.swarmd.network.tunnel.PublicPeers.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptionRulesTest {

  private static final Duration LATER = EncryptionRules.TRIAL;

  private EncryptionRules rules = new EncryptionRules(Map.of(), false);

  private static NetworkNode peer(String id, Encryption support) {
    return NetworkNode.newBuilder().setNodeId(id).setReady(true).setEncryption(support).build();
  }

  /** Returns null if the peer is not expected to use the tunnel at all. */
  private Mode modeAt(Duration now, Encryption own, Encryption other) {
    rules.update(List.of(peer("a", other)), own, now);
    return rules.current().modes().get("a");
  }

  @Test
  void newPeerGetsClearTextOnlyAfterItsTrialHasFailed() {
    assertThat(modeAt(Duration.ZERO, SUPPORTED, SUPPORTED)).isEqualTo(Mode.TRIAL);
    assertThat(modeAt(LATER.minusMillis(1), SUPPORTED, SUPPORTED)).isEqualTo(Mode.TRIAL);
    assertThat(rules.failed(LATER.minusMillis(1))).isEmpty();
    assertThat(modeAt(LATER, SUPPORTED, SUPPORTED)).isEqualTo(Mode.CLEAR);
    assertThat(rules.failed(LATER)).containsExactly("a");

    rules.confirm("a");

    assertThat(modeAt(LATER, SUPPORTED, SUPPORTED)).isEqualTo(Mode.ENCRYPTED);
    assertThat(rules.failed(LATER)).isEmpty();
  }

  @Test
  void trialWaitsForAPeerThatIsDown() {
    modeAt(Duration.ZERO, SUPPORTED, SUPPORTED);

    rules.update(List.of(peer("a", SUPPORTED).toBuilder().setReady(false).build()), SUPPORTED, LATER);

    assertThat(modeAt(LATER.multipliedBy(2), SUPPORTED, SUPPORTED)).isEqualTo(Mode.TRIAL);
  }

  @Test
  void upgradedNodeKeepsClearTextOnlyForThePeersThatItHad() {
    rules = new EncryptionRules(Map.of(), true);
    modeAt(Duration.ZERO, SUPPORTED, SUPPORTED);

    rules.update(List.of(peer("a", SUPPORTED), peer("b", SUPPORTED)), SUPPORTED, Duration.ZERO);

    assertThat(rules.current().modes()).isEqualTo(Map.of("a", Mode.CLEAR, "b", Mode.TRIAL));
  }

  @Test
  void upgradedPeerKeepsClearTextUntilItAnswers() {
    assertThat(modeAt(Duration.ZERO, SUPPORTED, UNSUPPORTED)).isNull();
    assertThat(modeAt(LATER, SUPPORTED, SUPPORTED)).isEqualTo(Mode.CLEAR);
    assertThat(rules.failed(LATER)).isEmpty();
  }

  @Test
  void newPeerWithoutWireGuardGetsNoTrial() {
    assertThat(modeAt(Duration.ZERO, SUPPORTED, UNKNOWN)).isEqualTo(Mode.CLEAR);
    assertThat(rules.failed(LATER)).isEmpty();
  }

  @Test
  void encryptionOutlastsRestartsAndMissingTunnels(@TempDir Path directory) {
    modeAt(Duration.ZERO, SUPPORTED, SUPPORTED);
    rules.confirm("a");
    rules.update(List.of(), SUPPORTED, Duration.ZERO);
    new SavedModes(directory.resolve("peers")).save(rules.remembered());

    rules = new EncryptionRules(new SavedModes(directory.resolve("peers")).stored().orElseThrow(), false);

    assertThat(modeAt(Duration.ZERO, SUPPORTED, SUPPORTED)).isEqualTo(Mode.ENCRYPTED);
    assertThat(modeAt(LATER, SUPPORTED, UNKNOWN)).isEqualTo(Mode.ENCRYPTED);
    assertThat(modeAt(LATER, UNKNOWN, SUPPORTED)).isEqualTo(Mode.ENCRYPTED);
  }

  @Test
  void clearTextIsRefusedFromTheSwitchOfBothUntilADowngrade(@TempDir Path directory) {
    modeAt(Duration.ZERO, SUPPORTED, SUPPORTED);
    rules.peerSwitched("a");
    rules.confirm("a");
    assertThat(rules.current().acceptsClearText("a")).isTrue();

    rules.peerSwitched("a");
    new SavedModes(directory.resolve("peers")).save(rules.remembered());
    rules = new EncryptionRules(new SavedModes(directory.resolve("peers")).stored().orElseThrow(), false);

    assertThat(modeAt(Duration.ZERO, SUPPORTED, SUPPORTED)).isEqualTo(Mode.BOTH_ENCRYPTED);
    assertThat(rules.current().acceptsClearText("a")).isFalse();
    assertThat(rules.failed(LATER)).isEmpty();
    modeAt(LATER, SUPPORTED, UNSUPPORTED);
    assertThat(rules.current().acceptsClearText("a")).isTrue();
  }

  @Test
  void disabledTunnelOrDowngradeEndsEncryption() {
    rules.confirm("a");
    assertThat(modeAt(Duration.ZERO, UNSUPPORTED, SUPPORTED)).isNull();
    rules.confirm("a");
    assertThat(modeAt(Duration.ZERO, SUPPORTED, UNSUPPORTED)).isNull();
    assertThat(rules.remembered()).isEqualTo(Map.of("a", Mode.CLEAR));
  }

  @Test
  void damagedLinesAreSkipped(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("peers"), "a ENCRYPTED\n\nb CLE\0\0\nCLEAR");

    assertThat(new SavedModes(file).stored()).contains(Map.of("a", Mode.ENCRYPTED));
  }
}
