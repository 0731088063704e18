package io.swarmd.identity.boringssl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.Pem;
import io.swarmd.identity.certificate.PrivateKeys;
import java.security.Security;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(BoringSslExtension.class)
@Tag("longer")
class SignaturesTest {

  @BeforeEach
  void isAvailableOnThisMachine() {
    assumeTrue(BoringSsl.tls().isPresent(), "Conscrypt has no library for this machine");
  }

  /**
   * The check of a node's request also needs the last one; with the JDK's implementation it took longer than the rest of the
   * check.
   */
  @ParameterizedTest
  @ValueSource(strings = {"SHA256withECDSA", "SHA384withECDSA", "SHA256withRSA", "NONEwithECDSA"})
  void noAlgorithmFallsBackToJdk(String algorithm) {
    assertThat(Security.getProviders("Signature." + algorithm)[0].getName()).isEqualTo("BoringSSL");
  }

  @Test
  void aRequestIsReadOnlyWithItsOwnSignature() {
    byte[] request = CertificateRequest.create(PrivateKeys.generate());
    assertThat(CertificateRequest.parse(request).publicKey()).isNotNull();

    byte[] content = Pem.parseAll(request).getFirst().content();
    content[content.length - 1] ^= 1;
    assertThatThrownBy(() -> CertificateRequest.parse(Pem.of("CERTIFICATE REQUEST", content).encode()))
        .isInstanceOf(IdentityException.class).hasMessageStartingWith("CSR Decode failed");
  }
}
