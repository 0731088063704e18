package io.swarmd.interop.stack;

import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A client that keeps one connection open to each host and records every answer. */
final class LineClient implements AutoCloseable {

  static final int PORT = 8090;

  /** Answers each line with the name of the host. */
  static final String SERVER = """
      import socket, socketserver
      class Talk(socketserver.StreamRequestHandler):
          def handle(self):
              for line in self.rfile:
                  self.wfile.write(socket.gethostname().encode() + b"\\n")
      class Server(socketserver.ThreadingTCPServer):
          allow_reuse_address = True
      Server(("", 80), Talk).serve_forever()
      """;

  private static final String CLIENT = """
      import socket, sys, time
      calls = {host: socket.create_connection((host, int(sys.argv[1])), 10) for host in sys.argv[2:]}
      while calls:
          for host, call in list(calls.items()):
              try:
                  call.sendall(b"who?\\n")
                  print(host, call.recv(100).decode().strip() or "ended", flush=True)
              except OSError as failure:
                  print(host, "broken:", failure, flush=True)
                  del calls[host]
          time.sleep(0.3)
      """;

  private final Path answers;
  private final Daemon client;

  /** @param directory for a file with the answers */
  LineClient(Machine machine, Path directory, List<String> hosts) {
    this.answers = directory.resolve("talk" + System.nanoTime());
    List<String> command = new ArrayList<>(List.of("/usr/bin/python3", "-c", CLIENT, Integer.toString(PORT)));
    command.addAll(hosts);
    this.client = machine.daemon(answers, command);
  }

  /** The answers from one host so far. */
  List<String> from(String host) {
    try {
      return Files.readString(answers).lines().filter(line -> line.startsWith(host + " "))
          .map(line -> line.substring(host.length() + 1)).toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    client.kill();
  }
}
