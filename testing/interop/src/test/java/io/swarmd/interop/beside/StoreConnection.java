package io.swarmd.interop.beside;

import io.swarmd.testtools.engine.Machine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** A TCP connection to a store, which stays open between requests. */
final class StoreConnection implements AutoCloseable {

  private static final String CALLER = """
      import socket, sys
      store = socket.create_connection((sys.argv[1], int(sys.argv[2])), 30)
      answers = store.makefile()
      for line in sys.stdin:
          store.sendall(line.encode())
          print(answers.readline(), end="", flush=True)
      """;

  private final Process caller;
  private final BufferedReader answers;

  /** @param commandPrefix command prefix that runs the client in the right place */
  StoreConnection(Machine machine, List<String> commandPrefix, String host, int port) {
    List<String> command = new ArrayList<>(commandPrefix);
    command.addAll(List.of("/usr/bin/python3", "-u", "-c", CALLER, host, Integer.toString(port)));
    try {
      caller = machine.command(command).redirectErrorStream(true).start();
      answers = caller.inputReader();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns the store's response, or the error. */
  String query(String line) {
    try {
      caller.outputWriter().write(line + "\n");
      caller.outputWriter().flush();
      return answers.readLine();
    } catch (IOException ended) {
      return ended.toString();
    }
  }

  boolean isOpen() {
    return caller.isAlive();
  }

  @Override
  public void close() {
    caller.destroyForcibly().onExit().join();
  }
}
