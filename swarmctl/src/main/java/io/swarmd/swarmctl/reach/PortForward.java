package io.swarmd.swarmctl.reach;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Forwards a local port to a port of a task (docs/reference/dispatch/connections.md, section 12). */
public final class PortForward {

  private static final int MAX = 65_535;
  private static final ArgumentRule TASK_AND_PORTS = arguments -> {
    if (arguments.size() < 2) {
      throw new UsageException(arguments.isEmpty() ? "task missing" : "port missing");
    }
    arguments.stream().skip(1).forEach(Ports::parse);
  };

  /** @param local 0 for any free port */
  private record Ports(int local, int remote) {

    static Ports parse(String text) {
      String[] numbers = text.split(":", -1);
      if (numbers.length > 2) {
        throw new UsageException("\"" + text + "\" is not a valid port: write 80, or 8080:80 for a different local port");
      }
      return new Ports(number(text, numbers[0], 0), number(text, numbers[numbers.length - 1], 1));
    }

    private static int number(String text, String number, int min) {
      if (number.matches("\\d{1,5}") && Integer.parseInt(number) >= min && Integer.parseInt(number) <= MAX) {
        return Integer.parseInt(number);
      }
      throw new UsageException("\"" + text + "\" is not a valid port: must be from 1 to " + MAX);
    }
  }

  private final Invocation in;
  private final int port;

  private PortForward(Invocation in, int port) {
    this.in = in;
    this.port = port;
  }

  public static Command command() {
    return Command.of("port-forward", "Forward local ports to a task", "<task> [<local port>:]<port>...",
        TASK_AND_PORTS, List.of(), PortForward::run);
  }

  private static void run(Invocation in) {
    FindTaskResponse task = TaskConnection.find(in, in.argument());
    List<Thread> listening = new ArrayList<>();
    List<ServerSocketChannel> sockets = new ArrayList<>();
    try {
      for (String text : in.arguments().subList(1, in.arguments().size())) {
        Ports ports = Ports.parse(text);
        ServerSocketChannel socket = listen(ports.local());
        sockets.add(socket);
        in.out().println("localhost:" + ((InetSocketAddress) socket.getLocalAddress()).getPort() + " forwards to port "
            + ports.remote() + " of " + task.getName());
        listening.add(Thread.ofPlatform().daemon().start(() -> new PortForward(in, ports.remote()).serve(socket)));
      }
      in.out().flush();
      for (Thread each : listening) {
        each.join();
      }
    } catch (IOException failure) {
      throw new CommandException(failure.getMessage());
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    } finally {
      sockets.forEach(PortForward::close);
    }
  }

  private static ServerSocketChannel listen(int port) throws IOException {
    ServerSocketChannel socket = ServerSocketChannel.open();
    try {
      return socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    } catch (IOException taken) {
      socket.close();
      throw new IOException("port " + port + " of this machine is not available: " + taken.getMessage(), taken);
    }
  }

  private void serve(ServerSocketChannel socket) {
    try {
      while (true) {
        SocketChannel caller = socket.accept();
        Thread.ofPlatform().daemon().start(() -> connect(caller));
      }
    } catch (IOException closed) {
      // The command has ended.
    }
  }

  /** Finds the task again for each connection: it may have been replaced, and its successor has the same name. */
  private void connect(SocketChannel caller) {
    try (caller; TaskConnection line = TaskConnection.open(in, TaskConnection.find(in, in.argument()),
        OpenConnection.newBuilder().setPurpose("port " + port).setPort(port))) {
      Thread.ofPlatform().daemon().start(() -> {
        try {
          line.sendAll(Channels.newInputStream(caller));
        } catch (IOException broken) {
          line.close();
        }
      });
      for (Optional<FromTask> message = line.next(); message.isPresent(); message = line.next()) {
        write(caller, message.get().getOutput());
      }
    } catch (IOException gone) {
      // The local client has disconnected.
    } catch (CommandException | StatusRuntimeException failure) {
      in.err().println("swarmctl: no connection to port " + port + ": " + failure.getMessage());
    }
  }

  private static void write(SocketChannel caller, ByteString message) throws IOException {
    for (ByteBuffer rest : message.asReadOnlyByteBufferList()) {
      while (rest.hasRemaining()) {
        caller.write(rest);
      }
    }
  }

  private static void close(ServerSocketChannel socket) {
    try {
      socket.close();
    } catch (IOException gone) {
      // Nothing is left to do.
    }
  }
}
