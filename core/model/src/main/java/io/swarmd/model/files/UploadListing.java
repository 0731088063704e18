package io.swarmd.model.files;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.swarmd.api.v1.FileBlob;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * The names, modes and digests of the files of an {@link Upload}. Its image has this listing, and a blob for each distinct
 * content. Immutable.
 */
public record UploadListing(PackedFile root) {

  public static final long MAX_BYTES = 200 << 20;
  public static final int MAX_FILES = 20_000;
  /** Files, links and directories together. */
  public static final int MAX_ENTRIES = 2 * MAX_FILES;
  /** It has to fit into one message. */
  public static final int MAX_PACKED_BYTES = 3 << 20;

  /** Paths within the image. A blob's name is its digest in hex. */
  public static final String FILE = "listing";
  public static final String BLOBS = "blobs";

  private static final int DIGEST_BYTES = 16;
  private static final int VERSION_LENGTH = 12;
  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * Reads a listing that any client may have written.
   *
   * @throws IllegalArgumentException if it is malformed, too large, or not that of this image
   */
  public static UploadListing parse(ByteString packed, String image) {
    UploadListing listing = new UploadListing(PackedFiles.unpack(packed, MAX_ENTRIES));
    if (!listing.root.hasFolder() || !image.endsWith(":" + listing.version())) {
      throw new IllegalArgumentException("its listing is not that of " + image);
    }
    if (!listing.files().allMatch(UploadListing::isValid) || listing.bytes() > MAX_BYTES) {
      throw new IllegalArgumentException("its listing has an invalid blob, or more than " + (MAX_BYTES >> 20) + " MiB");
    }
    return listing;
  }

  private static boolean isValid(FileBlob blob) {
    return blob.getDigest().size() == DIGEST_BYTES && blob.getSize() >= 0 && blob.getSize() <= MAX_BYTES;
  }

  public ByteString packed() {
    return PackedFiles.pack(root);
  }

  public String version() {
    return Sha256.hex(root.toByteArray()).substring(0, VERSION_LENGTH);
  }

  /** Of all files, also those with the same content. */
  public long bytes() {
    return files().mapToLong(FileBlob::getSize).sum();
  }

  /** The distinct blobs, by first occurrence. */
  public List<FileBlob> blobs() {
    return files().distinct().toList();
  }

  private Stream<FileBlob> files() {
    return files(root);
  }

  private static Stream<FileBlob> files(PackedFile file) {
    return file.hasBlob() ? Stream.of(file.getBlob()) : file.getFolder().getFilesList().stream().flatMap(UploadListing::files);
  }

  public static String name(FileBlob blob) {
    return HexFormat.of().formatHex(blob.getDigest().toByteArray());
  }

  /** Copies up to this many bytes, and returns the blob that they form. */
  public static FileBlob copy(InputStream from, long maxBytes, OutputStream to) throws IOException {
    Hasher hasher = Hashing.sha256().newHasher();
    byte[] buffer = new byte[Math.clamp(maxBytes, 1, BUFFER_BYTES)];
    long size = 0;
    while (size < maxBytes) {
      int count = from.read(buffer, 0, (int) Math.min(buffer.length, maxBytes - size));
      if (count < 0) {
        break;
      }
      hasher.putBytes(buffer, 0, count);
      to.write(buffer, 0, count);
      size += count;
    }
    return FileBlob.newBuilder().setDigest(ByteString.copyFrom(hasher.hash().asBytes(), 0, DIGEST_BYTES)).setSize(size).build();
  }

  /** @throws IOException if the bytes are not those of the blob */
  public static void copyVerified(FileBlob blob, InputStream from, OutputStream to) throws IOException {
    if (!copy(from, blob.getSize(), to).equals(blob)) {
      throw new IOException("a file does not have the content that its listing names");
    }
  }
}
