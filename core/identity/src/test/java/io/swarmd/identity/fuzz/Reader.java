package io.swarmd.identity.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.certificate.Pem;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.KeyFile;
import io.swarmd.identity.lock.UnlockKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.PrivateKey;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** The parsers of PEM text, each with a valid text. */
enum Reader {

  REQUEST("request.pem", text -> Samples.AUTHORITY.issue(
      CertificateRequest.parse(text), new NodeSubject("n1", Role.WORKER, "ours"),
      CertificateAuthority.DEFAULT_EXPIRY, Samples.MADE)),
  ROOTS("root.pem", text -> RootCertificates.parse(text, Samples.MADE)),
  CHAIN("node.pem", text -> NodeCredentials.verified(text, Samples.NODE_KEY, Samples.AUTHORITY.roots(), Samples.MADE)),
  PKCS8("pkcs8.pem", Reader::signer),
  SEC1("sec1.pem", Reader::signer),
  CLEAR_KEY_FILE("clear-key-file.pem", text -> KeyFile.parse(text, Optional.empty()).encode()),
  LOCKED_KEY_FILE("locked-key-file.pem", text -> KeyFile.parse(text, Optional.of(Samples.LOCK)).encode());

  /** The texts are stored, because new keys in each run would turn the same damage into other bytes. They protect nothing. */
  private static final class Samples {
    static final Instant MADE = Instant.parse("2026-01-01T00:00:00Z");
    static final CertificateAuthority AUTHORITY =
        CertificateAuthority.of(RootCertificates.parse(read("root.pem"), MADE), read("root-key.pem"));
    static final PrivateKey NODE_KEY = PrivateKeys.parse(read("node-key.pem"));
    static final UnlockKey LOCK = UnlockKey.of(new byte[UnlockKey.BYTES]);

    static byte[] read(String file) {
      try (InputStream text = Reader.class.getResourceAsStream("/fuzz/" + file)) {
        return text.readAllBytes();
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
  }

  private final byte[] good;
  private final Consumer<byte[]> use;

  Reader(String file, Consumer<byte[]> use) {
    this.good = Samples.read(file);
    this.use = use;
  }

  private static void signer(byte[] text) {
    CertificateAuthority.of(Samples.AUTHORITY.roots(), text);
  }

  byte[] good() {
    return good.clone();
  }

  /** The valid text's block with other content. */
  byte[] around(byte[] content) {
    Pem block = Pem.parseAll(good).getFirst();
    return new Pem(block.label(), block.headers(), content).encode();
  }

  byte[] content() {
    return Pem.parseAll(good).getFirst().content().clone();
  }

  /** Uses the text as the product would. */
  void take(byte[] text) {
    use.accept(text);
  }

  /** Uses the text as the product would; fails unless that works, or is refused in one line without its content. */
  void takeOrRefuse(byte[] text) {
    try {
      use.accept(text);
    } catch (IdentityException refused) {
      assertThat(refused.getMessage()).isNotBlank().doesNotContain("null").hasSizeLessThan(500);
      assertThat(refused.getMessage().lines()).hasSize(1);
    }
  }
}
