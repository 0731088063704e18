package io.swarmd.model.certificate;

import com.google.protobuf.ByteString;
import io.swarmd.model.text.SavedText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Validates PEM text with trusted certificates: it may contain only certificates, because it is stored, shown to users and sent
 * to every node, so a private key in it would become public. Comments that tools write around the blocks are accepted and
 * removed. Pure.
 */
public final class CertificateText {

  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String REMEDY = ": nothing was stored; pass certificates only";
  /** A label is shown only when it looks like one. */
  private static final Pattern LABEL = Pattern.compile("[A-Z0-9 ]{1,40}");
  /** What may follow the last certificate: a comment, or a name with a value, as openssl prints them. */
  private static final Pattern COMMENT = Pattern.compile("#.*|[A-Za-z][\\w ]*[=:]\\s*[^=\\s].*");
  private static final Pattern CONTROL_CHARACTERS = Pattern.compile("[\\x00-\\x08\\x0e-\\x1f\\x7f]");

  private CertificateText() {}

  /**
   * The certificates of a text without headers and other text.
   *
   * @return empty when the text contains nothing that looks like a certificate
   * @throws IllegalArgumentException when it contains anything else; the message continues a sentence that starts with the name
   *     of the file or field
   */
  public static byte[] require(byte[] text) {
    if (isCertificate(text)) { // DER without any text, as Windows exports it
      return new PemPiece.Block(CERTIFICATE, Map.of(), text).encode();
    }
    List<PemPiece> pieces = PemPiece.of(text);
    extraContent(pieces).or(() -> malformed(pieces)).ifPresent(what -> {
      throw new IllegalArgumentException("holds " + what + REMEDY);
    });
    return plain(pieces);
  }

  /** As above, for a field of a message. */
  public static ByteString require(ByteString text) {
    return ByteString.copyFrom(require(text.toByteArray()));
  }

  /** The certificates of any text, without everything else. */
  public static byte[] extract(byte[] text) {
    return plain(PemPiece.of(text));
  }

  /**
   * The part of a stored text that may be shown and sent, for texts stored before they were validated. A text with only comments
   * beside its certificates stays unchanged, because join tokens contain its digest; except in UTF-16, where a comment could hide
   * anything.
   */
  public static byte[] publicPart(byte[] stored) {
    List<PemPiece> pieces = PemPiece.of(stored);
    return SavedText.isUtf16(stored) || extraContent(pieces).isPresent() ? plain(pieces) : stored;
  }

  /** As above, for a field of a message. */
  public static ByteString publicPart(ByteString stored) {
    byte[] before = stored.toByteArray();
    byte[] after = publicPart(before);
    return after == before ? stored : ByteString.copyFrom(after);
  }

  /** Whether a text contains a private key, complete or in part. */
  public static boolean containsKey(byte[] text) {
    return PemPiece.of(text).stream().anyMatch(CertificateText::isKey);
  }

  private static byte[] plain(List<PemPiece> pieces) {
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    for (PemPiece piece : pieces) {
      if (piece instanceof PemPiece.Block block && block.label().equals(CERTIFICATE) && isCertificate(block.content())) {
        plain.writeBytes(new PemPiece.Block(CERTIFICATE, Map.of(), block.content()).encode());
      }
    }
    return plain.toByteArray();
  }

  /** Describes content other than certificates and comments; a key first. */
  private static Optional<String> extraContent(List<PemPiece> pieces) {
    if (pieces.stream().anyMatch(CertificateText::isKey)) {
      return Optional.of("a private key");
    }
    int end = pieces.size();
    while (end > 0 && pieces.get(end - 1) instanceof PemPiece.Line) {
      end--;
    }
    int lastBlock = end - 1;
    return IntStream.range(0, pieces.size())
        .mapToObj(at -> extraContent(pieces.get(at), lastBlock >= 0 && at > lastBlock))
        .flatMap(Optional::stream).findFirst();
  }

  private static Optional<String> extraContent(PemPiece piece, boolean trailing) {
    return switch (piece) {
      case PemPiece.Block block when block.label().equals(CERTIFICATE) -> Optional.empty();
      case PemPiece.Block block -> Optional.of("a block " + shown(block.label()) + " that is not a certificate");
      case PemPiece.Incomplete incomplete -> Optional.of("a block " + shown(incomplete.label())
          + " that is incomplete or damaged");
      case PemPiece.Line line when CONTROL_CHARACTERS.matcher(line.text()).find() -> Optional.of("binary data");
      case PemPiece.Line line when trailing && !COMMENT.matcher(line.text()).matches() ->
          Optional.of("unexpected data after the last certificate");
      case PemPiece.Line line -> Optional.empty();
    };
  }

  private static boolean isKey(PemPiece piece) {
    return switch (piece) {
      case PemPiece.Block block -> block.label().contains(KeyText.LABEL);
      case PemPiece.Incomplete incomplete -> incomplete.label().contains(KeyText.LABEL);
      case PemPiece.Line line -> line.text().contains(KeyText.LABEL + "--");
    };
  }

  private static String shown(String label) {
    return LABEL.matcher(label).matches() ? "\"" + label + "\"" : "of an unknown kind";
  }

  /** Java parses a certificate and ignores any data after it in the same block, which could be a key. */
  private static Optional<String> malformed(List<PemPiece> pieces) {
    return pieces.stream().filter(piece -> piece instanceof PemPiece.Block block && !isCertificate(block.content()))
        .findFirst().map(found -> "a malformed certificate");
  }

  private static boolean isCertificate(byte[] content) {
    try {
      return Arrays.equals(content, CertificateFactory.getInstance("X.509")
          .generateCertificate(new ByteArrayInputStream(content)).getEncoded());
    } catch (CertificateException malformed) {
      return false;
    }
  }
}
