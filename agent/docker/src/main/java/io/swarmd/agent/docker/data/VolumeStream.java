package io.swarmd.agent.docker.data;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.v1.VolumeBegin;
import io.swarmd.api.v1.VolumeEnd;
import io.swarmd.api.v1.VolumeListing;
import io.swarmd.api.v1.VolumePart;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;

/** The wire format of a volume copy: a header, a tar archive in chunks, and an end marker with the checksum. */
final class VolumeStream {

  static final int CHUNK_BYTES = 128 << 10;

  private static final int MAX_PART_BYTES = 1 << 20;
  /** A tar archive ends with two blocks of zeros. */
  private static final int TAR_END_BYTES = 1024;
  private static final int TAR_BLOCK_BYTES = 512;

  private VolumeStream() {}

  /** Writes the parts of one volume, each in one call. */
  static final class Writer {

    private final OutputStream parts;
    private final MessageDigest digest = Sha256.newDigest();

    Writer(OutputStream parts, VolumeBegin begin) throws IOException {
      this.parts = parts;
      write(VolumePart.newBuilder().setBegin(begin));
    }

    /** Returns false if the archive stops early, which an Engine does not always report. */
    boolean archive(InputStream tar) throws IOException {
      byte[] piece = new byte[CHUNK_BYTES];
      long size = 0;
      long lastZeros = 0;
      for (int length; (length = tar.readNBytes(piece, 0, piece.length)) > 0; size += length) {
        int zeros = 0;
        while (zeros < length && piece[length - 1 - zeros] == 0) {
          zeros++;
        }
        lastZeros = zeros == length ? lastZeros + zeros : zeros;
        digest.update(piece, 0, length);
        write(VolumePart.newBuilder().setData(ByteString.copyFrom(piece, 0, length)));
      }
      return lastZeros >= TAR_END_BYTES && size % TAR_BLOCK_BYTES == 0;
    }

    /** @param listing of the files on this node's disk */
    void end(Optional<VolumeListing> listing) throws IOException {
      VolumeEnd.Builder end = VolumeEnd.newBuilder().setSha256(ByteString.copyFrom(digest.digest()));
      listing.ifPresent(end::setListing);
      write(VolumePart.newBuilder().setEnd(end));
    }

    private void write(VolumePart.Builder part) throws IOException {
      byte[] bytes = part.build().toByteArray();
      parts.write(ByteBuffer.allocate(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes).array());
    }
  }

  /** Reads the parts of one volume. */
  static final class Reader {

    private final InputStream parts;
    private final MessageDigest digest = Sha256.newDigest();
    private final VolumeBegin begin;
    private Optional<VolumeListing> listing = Optional.empty();

    Reader(InputStream parts) throws IOException {
      this.parts = parts;
      VolumePart first = read();
      if (!first.hasBegin()) {
        throw damaged();
      }
      this.begin = first.getBegin();
    }

    VolumeBegin begin() {
      return begin;
    }

    /** Returns the next archive chunk, or an empty array after an end marker with a valid checksum. */
    byte[] next() throws IOException {
      VolumePart part = read();
      if (!part.getData().isEmpty()) {
        byte[] piece = part.getData().toByteArray();
        digest.update(piece);
        return piece;
      }
      if (!Arrays.equals(part.getEnd().getSha256().toByteArray(), digest.digest())) {
        throw damaged();
      }
      listing = Optional.of(part.getEnd()).filter(VolumeEnd::hasListing).map(VolumeEnd::getListing);
      return new byte[0];
    }

    /** The sender's file listing, available after the end marker. Empty if the sender cannot list the files. */
    Optional<VolumeListing> listing() {
      return listing;
    }

    private VolumePart read() throws IOException {
      int length = ByteBuffer.wrap(read(Integer.BYTES)).getInt();
      if (length < 0 || length > MAX_PART_BYTES) {
        throw damaged();
      }
      try {
        return VolumePart.parseFrom(read(length));
      } catch (InvalidProtocolBufferException unreadable) {
        throw new IOException(damaged().getMessage(), unreadable);
      }
    }

    private byte[] read(int length) throws IOException {
      byte[] bytes = parts.readNBytes(length);
      if (bytes.length < length) {
        throw new IOException("the copy was interrupted");
      }
      return bytes;
    }

    private static IOException damaged() {
      return new IOException("the data was damaged in transit");
    }
  }
}
