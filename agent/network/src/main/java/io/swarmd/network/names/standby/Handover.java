package io.swarmd.network.names.standby;

import io.swarmd.api.Task;
import io.swarmd.model.service.Stack;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What the standby server gets from the daemon, besides the sockets. A package upgrade replaces the jars of a running daemon, so
 * later releases must read this format. They may append fields to its end.
 *
 * @param names the file with the cluster's network state
 * @param servers the node's name servers
 */
public record Handover(Path names, List<InetSocketAddress> servers, List<Entry> tasks) {

  /**
   * A task and the inodes of its sockets.
   *
   * @param listeners the UDP sockets at its port that belong to this daemon or to earlier ones
   */
  public record Entry(Task task, Path namespace, int port, long udp, long tcp, Set<Long> listeners) {}

  /** Returns only what decides the answers to a task's queries. The rest of its spec may contain passwords. */
  static Task forQueries(Task task) {
    Task.Builder reduced = Task.newBuilder().setId(task.getId()).setServiceId(task.getServiceId())
        .addAllNetworks(task.getNetworksList());
    reduced.getServiceAnnotationsBuilder().putLabels(Stack.LABEL, Stack.of(task.getServiceAnnotations()));
    reduced.getSpecBuilder().getContainerBuilder().setDnsConfig(task.getSpec().getContainer().getDnsConfig());
    return reduced.build();
  }

  byte[] toBytes() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeUTF(names.toAbsolutePath().toString());
    out.writeInt(servers.size());
    for (InetSocketAddress server : servers) {
      out.writeUTF(server.getAddress().getHostAddress());
      out.writeInt(server.getPort());
    }
    out.writeInt(tasks.size());
    for (Entry entry : tasks) {
      entry.task().writeDelimitedTo(out);
      out.writeUTF(entry.namespace().toString());
      out.writeInt(entry.port());
      out.writeLong(entry.udp());
      out.writeLong(entry.tcp());
      out.writeInt(entry.listeners().size());
      for (long listener : entry.listeners()) {
        out.writeLong(listener);
      }
    }
    return bytes.toByteArray();
  }

  public static Handover parse(byte[] bytes) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    return new Handover(Path.of(in.readUTF()),
        list(in, () -> new InetSocketAddress(InetAddress.ofLiteral(in.readUTF()), in.readInt())),
        list(in, () -> new Entry(Task.parseDelimitedFrom(in), Path.of(in.readUTF()), in.readInt(), in.readLong(), in.readLong(),
            Set.copyOf(list(in, in::readLong)))));
  }

  private interface ElementReader<T> {
    T read() throws IOException;
  }

  private static <T> List<T> list(DataInputStream in, ElementReader<T> element) throws IOException {
    List<T> all = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      all.add(element.read());
    }
    return List.copyOf(all);
  }
}
