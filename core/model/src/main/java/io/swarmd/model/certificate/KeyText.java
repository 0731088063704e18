package io.swarmd.model.certificate;

import java.util.Map;
import java.util.Optional;

/**
 * Finds the private key in PEM text: the first one, whatever precedes it. openssl writes curve parameters before it, other tools
 * certificates. Pure.
 */
public final class KeyText {

  /** The remedy for an encrypted key, to follow a colon. */
  public static final String REMEDY = "give it without a passphrase, as 'openssl pkey -in KEY -out PLAINKEY' writes it";
  static final String LABEL = "PRIVATE KEY";

  private KeyText() {}

  /** The first key of a text, encrypted or not. */
  public static Optional<PemPiece.Block> find(byte[] text) {
    return PemPiece.of(text).stream().filter(PemPiece.Block.class::isInstance).map(PemPiece.Block.class::cast)
        .filter(block -> block.label().endsWith(LABEL)).findFirst();
  }

  /**
   * The first key of a text without headers and other text.
   *
   * @throws IllegalArgumentException when there is no usable key; the message continues a sentence that starts with the name of
   *     the file
   */
  public static byte[] require(byte[] text) {
    PemPiece.Block key = find(text)
        .orElseThrow(() -> new IllegalArgumentException("holds no private key in PEM form"));
    if (key.label().startsWith("ENCRYPTED") || key.headers().getOrDefault("Proc-Type", "").contains("ENCRYPTED")) {
      throw new IllegalArgumentException("is encrypted: " + REMEDY);
    }
    return new PemPiece.Block(key.label(), Map.of(), key.content()).encode();
  }
}
