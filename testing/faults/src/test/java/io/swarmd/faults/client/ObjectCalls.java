package io.swarmd.faults.client;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.GetConfigRequest;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.GetSecretRequest;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.Version;
import io.swarmd.faults.history.ObjectKind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Calls the control API of one manager for each kind of object. Thread-safe. */
final class ObjectCalls {

  private static final int CALL_SECONDS = 4;

  private final ManagedChannel channel;

  ObjectCalls(ManagedChannel channel) {
    this.channel = channel;
  }

  private ControlGrpc.ControlBlockingStub control() {
    return ControlGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns the created object. */
  Message create(Message spec) {
    return switch (spec) {
      case ServiceSpec service ->
          control().createService(CreateServiceRequest.newBuilder().setSpec(service).build()).getService();
      case NetworkSpec network ->
          control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(network).build()).getNetwork();
      case SecretSpec secret ->
          control().createSecret(CreateSecretRequest.newBuilder().setSpec(secret).build()).getSecret();
      case ConfigSpec config ->
          control().createConfig(CreateConfigRequest.newBuilder().setSpec(config).build()).getConfig();
      default -> throw new IllegalArgumentException("no call creates what is to be " + spec);
    };
  }

  /** Returns the updated object. */
  Message update(String id, Version version, Message spec) {
    return switch (spec) {
      case ServiceSpec service -> control().updateService(UpdateServiceRequest.newBuilder()
          .setServiceId(id).setServiceVersion(version).setSpec(service).build()).getService();
      case SecretSpec secret -> control().updateSecret(UpdateSecretRequest.newBuilder()
          .setSecretId(id).setSecretVersion(version).setSpec(secret).build()).getSecret();
      case ConfigSpec config -> control().updateConfig(UpdateConfigRequest.newBuilder()
          .setConfigId(id).setConfigVersion(version).setSpec(config).build()).getConfig();
      case NodeSpec node -> control().updateNode(UpdateNodeRequest.newBuilder()
          .setNodeId(id).setNodeVersion(version).setSpec(node).build()).getNode();
      default -> throw new IllegalArgumentException("no call changes what is to be " + spec);
    };
  }

  void remove(ObjectKind kind, String id) {
    switch (kind) {
      case SERVICE -> control().removeService(RemoveServiceRequest.newBuilder().setServiceId(id).build());
      case NETWORK -> control().removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(id).build());
      case SECRET -> control().removeSecret(RemoveSecretRequest.newBuilder().setSecretId(id).build());
      case CONFIG -> control().removeConfig(RemoveConfigRequest.newBuilder().setConfigId(id).build());
      case NODE -> throw new IllegalArgumentException("nodes are not removed here");
    }
  }

  Message get(ObjectKind kind, String id) {
    return switch (kind) {
      case SERVICE -> control().getService(GetServiceRequest.newBuilder().setServiceId(id).build()).getService();
      case NETWORK -> control().getNetwork(GetNetworkRequest.newBuilder().setNetworkId(id).build()).getNetwork();
      case SECRET -> control().getSecret(GetSecretRequest.newBuilder().setSecretId(id).build()).getSecret();
      case CONFIG -> control().getConfig(GetConfigRequest.newBuilder().setConfigId(id).build()).getConfig();
      case NODE -> control().getNode(GetNodeRequest.newBuilder().setNodeId(id).build()).getNode();
    };
  }

  /** Lists the objects with these labels and this prefix of the name; for nodes, only the labels count. */
  List<? extends Message> list(ObjectKind kind, String namePrefix, Map<String, String> labels) {
    return switch (kind) {
      case SERVICE -> control().listServices(ListServicesRequest.newBuilder().setFilters(
          ListServicesRequest.Filters.newBuilder().addNamePrefixes(namePrefix).putAllLabels(labels)).build())
          .getServicesList();
      case NETWORK -> control().listNetworks(ListNetworksRequest.newBuilder().setFilters(
          ListNetworksRequest.Filters.newBuilder().addNamePrefixes(namePrefix).putAllLabels(labels)).build())
          .getNetworksList();
      case SECRET -> control().listSecrets(ListSecretsRequest.newBuilder().setFilters(
          ListSecretsRequest.Filters.newBuilder().addNamePrefixes(namePrefix).putAllLabels(labels)).build())
          .getSecretsList();
      case CONFIG -> control().listConfigs(ListConfigsRequest.newBuilder().setFilters(
          ListConfigsRequest.Filters.newBuilder().addNamePrefixes(namePrefix).putAllLabels(labels)).build())
          .getConfigsList();
      case NODE -> control().listNodes(ListNodesRequest.newBuilder().setFilters(
          ListNodesRequest.Filters.newBuilder().putAllNodeLabels(labels)).build()).getNodesList();
    };
  }
}
