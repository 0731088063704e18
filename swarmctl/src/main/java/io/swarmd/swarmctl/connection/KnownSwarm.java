package io.swarmd.swarmctl.connection;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import java.util.List;
import java.util.Optional;

/**
 * What a docker context knows of its swarm. Pure.
 *
 * @param id empty if it knows nothing
 * @param members the managers first, as of the last change
 */
public record KnownSwarm(String id, List<Member> members) {

  public static final KnownSwarm NONE = new KnownSwarm("", List.of());

  /** @param address an ssh address, as {@code docker --host} takes it */
  public record Member(String nodeId, String address) {}

  public Optional<String> address(String nodeId) {
    return members.stream().filter(member -> member.nodeId.equals(nodeId)).map(Member::address).findFirst();
  }

  /** Knows nothing once {@code docker context update} has changed the host, which may be in another swarm. */
  static KnownSwarm fromJson(Struct json, String host) {
    if (!DockerContext.text(json, "Host").equals(host)) {
      return NONE;
    }
    return new KnownSwarm(DockerContext.text(json, "ID"),
        DockerContext.member(json, "Nodes").getListValue().getValuesList().stream().map(Value::getStructValue)
            .map(node -> new Member(DockerContext.text(node, "ID"), DockerContext.text(node, "Host"))).toList());
  }

  Struct toJson(String host) {
    return Structs.of("ID", Values.of(id), "Host", Values.of(host), "Nodes", Values.of(members.stream()
        .map(member -> Values.of(Structs.of("ID", Values.of(member.nodeId), "Host", Values.of(member.address)))).toList()));
  }
}
