package io.swarmd.model.stack;

import com.google.protobuf.ByteString;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.model.secret.InternalSecrets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Converts the content of a revision to its stored form, which is compressed if it would be too large otherwise. Pure. */
public final class RevisionContents {

  /** A Raft entry must hold two revisions and the history, or two versions of a service. */
  public static final int MAX_BYTES = 512 << 10;

  private RevisionContents() {}

  /** The bytes that the services take in the stored form. */
  public static int size(RevisionContent stored) {
    return stored.getCompressedServices().size()
        + stored.getServicesList().stream().mapToInt(service -> service.getSpec().getSerializedSize()).sum();
  }

  public static RevisionContent toStored(RevisionContent content) {
    if (size(content) <= MAX_BYTES) {
      return content;
    }
    ByteString.Output compressed = ByteString.newOutput();
    try (OutputStream gzip = new GZIPOutputStream(compressed)) {
      RevisionContent.newBuilder().addAllServices(content.getServicesList()).build().writeTo(gzip);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return content.toBuilder().clearServices().setCompressedServices(compressed.toByteString()).build();
  }

  /** Empty content if the secret does not exist. */
  public static RevisionContent read(Optional<Secret> secret) {
    RevisionContent stored = InternalSecrets.read(secret, RevisionContent.getDefaultInstance());
    if (stored.getCompressedServices().isEmpty()) {
      return stored;
    }
    try (InputStream gzip = new GZIPInputStream(stored.getCompressedServices().newInput())) {
      return stored.toBuilder().clearCompressedServices().mergeFrom(gzip).build();
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
  }
}
