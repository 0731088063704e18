package io.swarmd.swarmd.remote;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code swarmd dial-stdio}. */
@Command(name = "swarmd dial-stdio", usageHelpAutoWidth = true, description = {
    "Connect standard input and output to the Docker API socket.",
    "swarmctl runs this over ssh on machines without the docker CLI."})
public final class DialStdioCommand {

  @Parameters(paramLabel = "SOCKET", description = "Path of the socket")
  Path path;

  @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit")
  boolean help;

  /** Returns when the server closes the connection. */
  public void run(InputStream in, OutputStream out) {
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      Thread.ofPlatform().daemon().name("input").start(() -> send(in, socket));
      Channels.newInputStream(socket).transferTo(out);
    } catch (IOException failed) {
      throw new IllegalStateException(path + ": " + failed.getMessage(), failed);
    }
  }

  private static void send(InputStream in, SocketChannel socket) {
    try {
      in.transferTo(Channels.newOutputStream(socket));
      socket.shutdownOutput();
    } catch (IOException closed) {
      // The reader sees the end too.
    }
  }
}
