package io.swarmd.identity.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.identity.Cluster;
import io.swarmd.identity.certificate.NodeCredentials;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ReturnTokenTest {

  private static final byte[] REQUEST = {1, 2, 3};

  private final Cluster cluster = Cluster.named("ours");
  private final NodeCredentials worker = cluster.worker("w1");
  private final Instant later = worker.notAfter().plus(Duration.ofDays(1));

  private String verified(String token, byte[] request, Cluster by) {
    return ReturnToken.verified(token, request, by.authority().roots(), by.id(), Duration.ofDays(90), later);
  }

  @Test
  void identifiesRequestingWorker() {
    String token = ReturnToken.of(worker, REQUEST);
    assertThat(ReturnToken.isReturnToken(token)).isTrue();
    assertThat(verified(token, REQUEST, cluster)).isEqualTo("w1");
  }

  /** Otherwise an eavesdropper could request a certificate with a key of their own. */
  @Test
  void isValidOnlyForItsOwnRequest() {
    String token = ReturnToken.of(worker, REQUEST);
    assertThatThrownBy(() -> verified(token, new byte[] {1, 2, 4}, cluster)).hasMessageContaining("not this node's");
    assertThatThrownBy(() -> verified(token.substring(0, token.length() - 8), REQUEST, cluster));
    assertThatThrownBy(() -> verified("SWMRETURN-1.", REQUEST, cluster)).hasMessageContaining("no certificates");
  }

  @Test
  void provesNothingToAnotherCluster() {
    assertThatThrownBy(() -> verified(ReturnToken.of(worker, REQUEST), REQUEST, Cluster.named("theirs")))
        .hasMessageContaining("unknown authority");
  }
}
