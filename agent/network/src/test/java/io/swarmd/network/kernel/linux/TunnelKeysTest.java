package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.tunnel.PublicKey;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TunnelKeysTest {

  /** The first is an example in RFC 7748, the second was computed with {@code wg pubkey}. */
  @ParameterizedTest
  @CsvSource({
      "5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb,"
          + "de9edb7d7b7dc1b4d35b61c2ece435373f8343c85b78674dadfc7e146f882b4f",
      "77076d0a7318a57d3c16c17251b26645df4c2f92ebc0992ac177fba51db92c2b,"
          + "6189bcf7a0fa9691ae715464ff265b1267670a6b061305c4804c33d0a6971162"})
  void aPublicKeyIsComputedFromThePrivateOne(String privateKey, String publicKey) {
    PublicKey computed = TunnelKeys.publicKey(HexFormat.of().parseHex(privateKey));
    assertThat(HexFormat.of().formatHex(computed.bytes().toByteArray())).isEqualTo(publicKey);
    assertThat(TunnelKeys.newPrivateKey()).hasSize(PublicKey.LENGTH).isNotEqualTo(TunnelKeys.newPrivateKey());
  }
}
