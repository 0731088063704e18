package io.swarmd.identity.certificate;

import io.swarmd.model.certificate.PemPiece;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;

/**
 * One block of PEM text.
 *
 * @param label the text after BEGIN
 * @param headers lines between BEGIN and the content; written in alphabetical order, read in any
 * @param content the bytes inside
 */
public record Pem(String label, Map<String, String> headers, byte[] content) {

  public static Pem of(String label, byte[] content) {
    return new Pem(label, Map.of(), content);
  }

  /** All blocks of a text, in order. Ignores text around them and blocks that cannot be decoded. */
  public static List<Pem> parseAll(byte[] text) {
    return PemPiece.of(text).stream().filter(PemPiece.Block.class::isInstance).map(PemPiece.Block.class::cast)
        .map(block -> new Pem(block.label(), block.headers(), block.content())).toList();
  }

  /** The block as text, ending in a line feed. */
  public byte[] encode() {
    return new PemPiece.Block(label, headers, content).encode();
  }

  /** The blocks of a text in their simplest form: no headers, no text around them; empty when no block can be decoded. */
  public static byte[] normalize(byte[] text) {
    ByteArrayOutputStream normal = new ByteArrayOutputStream();
    parseAll(text).forEach(block -> normal.writeBytes(of(block.label, block.content).encode()));
    return normal.toByteArray();
  }
}
