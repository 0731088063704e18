package io.swarmd.gossip.simulated;

import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.Peer;
import io.swarmd.gossip.ServiceRecord;
import io.swarmd.model.address.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Creates endpoints to announce. */
final class Tasks {

  static final String NETWORK = "0hqkcxoepj5rpmji9e9w1xm0";
  private static final long SUBNET = 0x0A090000L;
  private static final long MACHINES = 0x0A0000C8L;

  private Tasks() {}

  static String name(int number) {
    return "web." + number;
  }

  /** A running task on a node without gossip. */
  static Endpoint task(int number, int node) {
    return new Endpoint(peer(number, node), Optional.of(new ServiceRecord(name(number), "web", "service", Optional.empty(),
        List.of(), List.of(), List.of(), false)));
  }

  static Peer peer(int number, int node) {
    IpAddress address = IpAddress.ofIpv4(SUBNET + number);
    String mac = "02:42:0a:09:%02x:%02x".formatted(number >> 8, number & 0xFF);
    return new Peer(address, 16, mac, IpAddress.ofIpv4(MACHINES + node));
  }

  /** This many tasks, numbered from the first. */
  static Map<String, Endpoint> tasks(int count) {
    return IntStream.rangeClosed(1, count).boxed().collect(Collectors.toMap(Tasks::name, number -> task(number, number % 5)));
  }
}
