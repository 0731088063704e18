package io.swarmd.dockerapi.member;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.Network;
import java.io.IOException;

/** The specs that clients send: how to create, read and update their objects. */
enum Specification {

  SERVICE("ServiceSpec", "{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'img'}}}", "/services/create",
      "/services/one"),
  NODE("NodeSpec", "{'Role':'worker','Availability':'active'}", "", "/nodes/one"),
  SWARM("SwarmSpec", "{'Name':'default'}", "", "/swarm"),
  SECRET("SecretSpec", "{'Name':'key'}", "/secrets/create", "/secrets/one"),
  CONFIG("ConfigSpec", "{'Name':'file'}", "/configs/create", "/configs/one"),
  /** Responses have no spec of their own for networks, and networks cannot be updated. */
  NETWORK("NetworkCreate", "{'Name':'net','Driver':'overlay'}", "/networks/create", "/networks/one"),
  /** Responses have the spec in other places, and of volumes only the availability can be updated. */
  VOLUME("VolumeCreate", "{'Name':'data','Driver':'folders','ClusterVolumeSpec':{}}", "/volumes/create", "/volumes/one");

  private final String table;
  private final String minimal;
  private final String creation;
  private final String path;

  Specification(String table, String minimal, String creation, String path) {
    this.table = table;
    this.minimal = minimal;
    this.creation = creation;
    this.path = path;
  }

  String table() {
    return table;
  }

  /** Returns the required members. */
  ObjectNode minimal() throws IOException {
    return (ObjectNode) new JsonMapper().readTree(minimal.replace('\'', '"'));
  }

  boolean canChange() {
    return this != NETWORK && this != VOLUME;
  }

  /** Creates the object, or updates it where clients cannot create one. */
  String submit(PopulatedCluster cluster, int minor, JsonNode specification) throws IOException {
    cluster.store(Network.getDefaultInstance());
    return creation.isEmpty() ? change(cluster, minor, specification) : cluster.post(creation, minor, specification);
  }

  String change(PopulatedCluster cluster, int minor, JsonNode specification) throws IOException {
    return cluster.post(path + "/update?version=1", minor, specification);
  }

  JsonNode inspect(PopulatedCluster cluster, int minor) throws IOException {
    JsonNode object = cluster.get(path, minor);
    return switch (this) {
      case NETWORK -> object;
      case VOLUME -> ((ObjectNode) object).<ObjectNode>set("DriverOpts", object.get("Options"))
          .set("ClusterVolumeSpec", object.at("/ClusterVolume/Spec"));
      default -> object.get("Spec");
    };
  }
}
