package io.swarmd.model.certificate;

import java.nio.charset.StandardCharsets;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;

/** PEM text for tests. */
final class Samples {

  /** Without headers and other text. */
  static final String CERTIFICATE = """
      -----BEGIN CERTIFICATE-----
      MIIBgzCCASmgAwIBAgIUfEp7aVX7ZG+KLaSc8/UfhBTEEU0wCgYIKoZIzj0EAwIw
      FjEUMBIGA1UEAwwLc2FtcGxlIHJvb3QwIBcNMjYxMjIwMDEwMTE1WhgPMjEyNjEx
      MjYwMTAxMTVaMBYxFDASBgNVBAMMC3NhbXBsZSByb290MFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEOYRZDC8xu+b7IUE6I+e8Ph+JQcKhbxbCo4QWS1XjjEg1kk3X
      XmQNis8JPH+LcbJStZAAQHSR8LHc+75kVmBQVqNTMFEwHQYDVR0OBBYEFGSwxJE8
      q93OpYufyzcNJHRPhW3IMB8GA1UdIwQYMBaAFGSwxJE8q93OpYufyzcNJHRPhW3I
      MA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDSAAwRQIgcJzJyZVYYHZgegEE
      TmLXBzvYUZgts+RAUt7TlO2dg0sCIQDHop2eT++WAqFhrfi6Dc/VP4Q9gfR5D2vj
      2kTmkJIJlQ==
      -----END CERTIFICATE-----
      """;
  /** A new key in each run would give properties other samples. */
  static final String KEY = block("PRIVATE KEY", Base64.getDecoder().decode(
      "MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCDbZlKnMxNOj9XrH7+gFdMwBP2azinSpGEm26n/kntBOg=="));

  private Samples() {}

  /** A private key with any label. */
  static String key(String label) {
    try {
      return block(label, KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate().getEncoded());
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  static String block(String label, byte[] content) {
    return text(new PemPiece.Block(label, Map.of(), content).encode());
  }

  /** The bytes in the sample certificate's block. */
  static byte[] content() {
    return Base64.getMimeDecoder().decode(CERTIFICATE.replaceAll("-----.*-----", ""));
  }

  /** One character per byte, so that any bytes can be compared. */
  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
