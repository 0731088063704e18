package io.swarmd.web.entry;

import io.swarmd.dockerapi.http.Call;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;

/** Compresses responses for the clients that accept it. */
public final class Gzip {

  public static final String ENCODING = "gzip";

  private Gzip() {}

  public static boolean isAccepted(Call call) {
    return call.header("Accept-Encoding").filter(kinds -> kinds.contains(ENCODING)).isPresent();
  }

  public static byte[] compress(byte[] plain) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write(plain);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return compressed.toByteArray();
  }
}
