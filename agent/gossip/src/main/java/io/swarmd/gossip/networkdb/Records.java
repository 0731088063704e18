package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.gossip.IngressPort;
import io.swarmd.gossip.Peer;
import io.swarmd.gossip.ServiceRecord;
import io.swarmd.gossip.wire.proto.EndpointRecord;
import io.swarmd.gossip.wire.proto.PeerRecord;
import io.swarmd.gossip.wire.proto.PortConfig;
import io.swarmd.model.address.IpAddress;
import java.util.Optional;

/** Reads and writes the values of rows (docs/reference/gossip.md, 4). */
final class Records {

  static final String PEERS = "overlay_peer_table";
  static final String ENDPOINTS = "endpoint_table";

  private Records() {}

  static ByteString write(Peer peer) {
    return PeerRecord.newBuilder().setEndpointIp(peer.address() + "/" + peer.prefixLength()).setEndpointMac(peer.mac())
        .setTunnelEndpointIp(peer.tunnel().toString()).build().toByteString();
  }

  /** Returns empty if the value is invalid. */
  static Optional<Peer> readPeer(ByteString value) {
    try {
      PeerRecord peer = PeerRecord.parseFrom(value);
      String[] subnet = peer.getEndpointIp().split("/", 2);
      Optional<IpAddress> address = IpAddress.parse(subnet[0]);
      Optional<IpAddress> tunnel = IpAddress.parse(peer.getTunnelEndpointIp());
      return address.isEmpty() || tunnel.isEmpty() ? Optional.empty()
          : Optional.of(new Peer(address.get(), Integer.parseInt(subnet[1]), peer.getEndpointMac(), tunnel.get()));
    } catch (InvalidProtocolBufferException | NumberFormatException | ArrayIndexOutOfBoundsException garbage) {
      return Optional.empty();
    }
  }

  static ByteString write(ServiceRecord record, IpAddress address) {
    EndpointRecord.Builder endpoint = EndpointRecord.newBuilder().setName(record.name()).setServiceName(record.service())
        .setServiceId(record.serviceId()).setVirtualIp(record.virtualIp().map(IpAddress::toString).orElse(""))
        .setEndpointIp(address.toString()).addAllAliases(record.aliases()).addAllTaskAliases(record.taskAliases())
        .setServiceDisabled(record.disabled());
    record.ports().forEach(port -> endpoint.addIngressPorts(PortConfig.newBuilder().setName(port.name())
        .setProtocolValue(port.protocol().getNumber()).setTargetPort(port.targetPort()).setPublishedPort(port.publishedPort())));
    return endpoint.build().toByteString();
  }

  /** Returns empty if the value is invalid. */
  static Optional<ServiceRecord> readRecord(ByteString value) {
    try {
      EndpointRecord record = EndpointRecord.parseFrom(value);
      return Optional.of(new ServiceRecord(record.getName(), record.getServiceName(), record.getServiceId(),
          IpAddress.parse(record.getVirtualIp()), record.getIngressPortsList().stream().map(Records::port).toList(),
          record.getAliasesList(), record.getTaskAliasesList(), record.getServiceDisabled()));
    } catch (InvalidProtocolBufferException garbage) {
      return Optional.empty();
    }
  }

  private static IngressPort port(PortConfig port) {
    return new IngressPort(port.getName(), io.swarmd.api.PortConfig.Protocol.forNumber(port.getProtocolValue()),
        port.getTargetPort(), port.getPublishedPort());
  }

  /** Whether the row belongs to an endpoint that is about to stop. */
  static boolean isDisabled(Row row) {
    return row.id().table().equals(ENDPOINTS) && readRecord(row.value()).filter(ServiceRecord::disabled).isPresent();
  }
}
