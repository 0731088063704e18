package io.swarmd.interop.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A large PUT request that stays open until the test finishes it. */
final class SlowUpload implements AutoCloseable {

  static final int BYTES = 100 << 20;
  private static final int CHUNK_BYTES = 64 << 10;

  private final Path response;
  private final Process curl;
  private int sent;

  SlowUpload(Machine client, Site site, String url) throws IOException {
    response = site.newFile("upload");
    // Django reads no body of unknown length, which is what curl would send from a pipe.
    curl = client.command(List.of("curl", "--silent", "--show-error", "--upload-file", "-", "--header", "Host: " + site.host(),
        "--header", "Content-Length: " + BYTES, "--header", "Transfer-Encoding:", "--write-out", Page.CURL_FORMAT, url))
        .redirectErrorStream(true).redirectOutput(response.toFile()).start();
    sendMore();
  }

  /** Keeps the connection from becoming idle. */
  void sendMore() throws IOException {
    try {
      curl.getOutputStream().write(new byte[CHUNK_BYTES]);
      curl.getOutputStream().flush();
    } catch (IOException failure) {
      throw new IOException("the upload was cut off after " + sent + " bytes: " + Files.readString(response), failure);
    }
    sent += CHUNK_BYTES;
  }

  /** Sends the rest, and returns the response. */
  Page finish() throws IOException, InterruptedException {
    while (sent < BYTES) {
      sendMore();
    }
    curl.getOutputStream().close();
    assertThat(curl.waitFor(Swarm.PATIENCE)).as("the upload ends").isTrue();
    return Page.parse(Files.readString(response));
  }

  @Override
  public void close() {
    curl.descendants().forEach(ProcessHandle::destroyForcibly);
  }
}
