package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.address;
import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;

import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Machines as network namespaces of the real kernel, for tests of published ports. */
@Timeout(TEST_SECONDS)
abstract class MeshMachines {

  private static final int CLIENT = 100;
  static final int CONNECT_MILLIS = WAIT_TIMEOUT_SECONDS * 1000;

  Lan lan;
  NetworkNamespace client;
  final List<AutoCloseable> open = new ArrayList<>();

  /** A node with its tasks. */
  record Machine(int number, Kernel kernel, Mesh mesh, GatewayBridge gateway, List<LocalTask> tasks) {

    void apply(ClusterNetworks state) {
      NetworkAttachment ingress = NetworkAttachment.newBuilder().addAddresses("10.0.0." + number + "/24")
          .setNetwork(Network.newBuilder().setSpec(NetworkSpec.newBuilder().setIngress(true))).build();
      mesh.apply(state, Node.newBuilder().setId("n" + number).addAttachments(ingress).build(), tasks);
    }
  }

  @BeforeEach
  void plugIn() {
    Namespaces.needNftables();
    lan = new Lan();
    client = lan.machine(CLIENT);
  }

  @AfterEach
  void unplug() throws Exception {
    for (AutoCloseable resource : open) {
      resource.close();
    }
    if (lan != null) {
      lan.close();
    }
  }

  Machine node(int number) {
    Kernel kernel = lan.node(number);
    Mesh mesh = new Mesh(kernel, command -> ProgramOutput.of(
        Stream.concat(Stream.of("nsenter", "--net=" + kernel.own().path()), command.stream()).toList()));
    Machine machine = new Machine(number, kernel, mesh, new GatewayBridge(kernel), new ArrayList<>());
    open.add(machine.mesh());
    return machine;
  }

  /** Starts a task that sends each client the task's name and the client's address, and then closes the connection. */
  LocalTask start(Machine machine, String id, PublishMode mode, int published) throws IOException {
    return start(machine, id, mode, published, server -> Thread.ofVirtual().start(() -> greet(server, id)));
  }

  /** A task that accepts connections but never responds. */
  LocalTask startSilent(Machine machine, String id, PublishMode mode, int published) throws IOException {
    return start(machine, id, mode, published, _ -> { });
  }

  private LocalTask start(Machine machine, String id, PublishMode mode, int published, Consumer<ServerSocketChannel> program)
      throws IOException {
    LocalTask without = Samples.task(id, true, mode, published);
    NetworkNamespace namespace = lan.task(id);
    OutsideLink outside = machine.gateway().attach(namespace, without.task());
    ServerSocketChannel server = namespace.listen(new InetSocketAddress("::", 80));
    open.add(server);
    program.accept(server);
    LocalTask task = new LocalTask(without.task(), outside, true);
    machine.tasks().add(task);
    return task;
  }

  static void greet(ServerSocketChannel server, String id) {
    while (server.isOpen()) {
      try (SocketChannel caller = server.accept()) {
        String from = ((InetSocketAddress) caller.getRemoteAddress()).getAddress().getHostAddress();
        caller.write(StandardCharsets.UTF_8.encode(id + " " + from));
      } catch (IOException closed) {
        return;
      }
    }
  }

  static String call(NetworkNamespace from, String address, int port) {
    InetSocketAddress any = new InetSocketAddress(address.contains(":") ? "::" : "0.0.0.0", 0);
    try (SocketChannel channel = from.stream(any)) {
      channel.socket().connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
      return readResponse(channel);
    } catch (IOException refused) {
      return refused.getMessage();
    }
  }

  /** Reads everything until the task closes the connection. */
  static String readResponse(SocketChannel channel) throws IOException {
    ByteBuffer answer = ByteBuffer.allocate(200);
    int read;
    do {
      read = channel.read(answer);
    } while (read >= 0);
    return new String(answer.array(), 0, answer.position(), StandardCharsets.UTF_8);
  }

  static String hostAddress(String text) throws UnknownHostException {
    return InetAddress.getByName(text).getHostAddress();
  }
}
