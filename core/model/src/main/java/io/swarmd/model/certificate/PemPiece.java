package io.swarmd.model.certificate;

import io.swarmd.model.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A part of PEM text: a block, or text around blocks. */
public sealed interface PemPiece {

  /**
   * A complete block.
   *
   * @param label the text after BEGIN
   * @param headers lines between BEGIN and the content; written in alphabetical order, read in any
   * @param content the bytes inside
   */
  record Block(String label, Map<String, String> headers, byte[] content) implements PemPiece {

    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    /** The block as text, ending in a line feed. */
    public byte[] encode() {
      StringBuilder text = new StringBuilder(PemReader.BEGIN).append(label).append(PemReader.DASHES).append('\n');
      new TreeMap<>(headers).forEach((name, value) -> text.append(name).append(": ").append(value).append('\n'));
      if (!headers.isEmpty()) {
        text.append('\n');
      }
      text.append(LINES.encodeToString(content));
      if (content.length > 0) {
        text.append('\n');
      }
      return text.append(PemReader.END).append(label).append(PemReader.DASHES).append('\n').toString()
          .getBytes(StandardCharsets.ISO_8859_1);
    }
  }

  /** A block without an end, or whose content is not base64. */
  record Incomplete(String label) implements PemPiece {}

  /** A line outside of blocks that is not blank. */
  record Line(String text) implements PemPiece {}

  /** All pieces of a text, in order. */
  static List<PemPiece> of(byte[] text) {
    return PemReader.read(text);
  }

  /** Splits PEM text into pieces, line by line; accepts all line ends, a byte-order mark and UTF-16. */
  final class PemReader {

    static final String BEGIN = "-----BEGIN ";
    static final String END = "-----END ";
    static final String DASHES = "-----";
    /** The byte-order mark of UTF-8, one character per byte. */
    private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

    /** Where a file without a final line break was concatenated with the next. */
    private static final Pattern JOINT = Pattern.compile("(?<=" + DASHES + ")(?=(" + BYTE_ORDER_MARK + ")?" + BEGIN + ")");

    private final List<PemPiece> pieces = new ArrayList<>();
    /** The label of the open block; empty outside of blocks. */
    private String label = "";
    private Map<String, String> headers = new LinkedHashMap<>();
    private StringBuilder base64 = new StringBuilder();

    private PemReader() {}

    static List<PemPiece> read(byte[] bytes) {
      PemReader reader = new PemReader();
      new String(SavedText.inUtf8(bytes), StandardCharsets.ISO_8859_1).lines().flatMap(JOINT::splitAsStream)
          .map(PemReader::withoutBom).forEach(reader::parseLine);
      reader.abortBlock();
      return reader.pieces;
    }

    /** Removes a byte-order mark, which may be on any line of concatenated files. */
    private static String withoutBom(String line) {
      return (line.startsWith(BYTE_ORDER_MARK) ? line.substring(BYTE_ORDER_MARK.length()) : line).strip();
    }

    private void parseLine(String line) {
      int colon = line.indexOf(':');
      if (line.startsWith(BEGIN) && line.endsWith(DASHES) && line.length() > BEGIN.length() + DASHES.length()) {
        abortBlock();
        label = line.substring(BEGIN.length(), line.length() - DASHES.length());
      } else if (label.isEmpty()) {
        if (!line.isEmpty()) {
          pieces.add(new PemPiece.Line(line));
        }
      } else if (line.equals(END + label + DASHES)) {
        close();
      } else if (colon > 0 && base64.isEmpty()) {
        headers.put(line.substring(0, colon).strip(), line.substring(colon + 1).strip());
      } else {
        base64.append(line);
      }
    }

    private void close() {
      try {
        pieces.add(new PemPiece.Block(label, headers, Base64.getDecoder().decode(base64.toString())));
        resetBlock();
      } catch (IllegalArgumentException notBase64) {
        abortBlock();
      }
    }

    /** The open block ends here and is invalid. */
    private void abortBlock() {
      if (!label.isEmpty()) {
        pieces.add(new PemPiece.Incomplete(label));
        resetBlock();
      }
    }

    private void resetBlock() {
      label = "";
      headers = new LinkedHashMap<>();
      base64 = new StringBuilder();
    }
  }
}
