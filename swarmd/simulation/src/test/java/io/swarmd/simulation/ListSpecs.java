package io.swarmd.simulation;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.api.Config;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeSpec;
import io.swarmd.model.route.Route;
import io.swarmd.simulation.storage.Disks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Creates random specs with many lists, and scrambles these lists. */
final class ListSpecs {

  private final Random random;
  private final ServiceSpecs services;

  ListSpecs(Random random) {
    this.random = random;
    this.services = new ServiceSpecs(random);
  }

  NetworkSpec network(int number) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder().setIpv6Enabled(random.nextBoolean());
    spec.getAnnotationsBuilder().setName("network-" + number);
    for (int subnet = random.nextInt(3); subnet > 0; subnet--) {
      spec.getIpamBuilder().addConfigsBuilder()
          .setSubnet(random.nextInt(4) == 0 ? "" : "172.2" + number + "." + subnet + ".0/24");
    }
    return spec.build();
  }

  VolumeSpec volume(int number) {
    VolumeSpec.Builder spec = VolumeSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(VolumeWorkload.sources().get(number));
    spec.getDriverBuilder().setName(Disks.DRIVER);
    spec.getAccessModeBuilder().setScope(VolumeAccessMode.Scope.MULTI_NODE).setSharing(VolumeAccessMode.Sharing.ALL)
        .getMountBuilder().addMountFlags("noatime").addMountFlags("nodev");
    return spec.build();
  }

  ServiceSpec service(int number, List<String> networkIds, Config config) {
    ServiceSpec.Builder spec = services.create("service-" + number, networkIds).toBuilder().clearEndpoint();
    // Tasks of a broken image would restart forever.
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder().setImage("app");
    for (String name : List.of("a", "b")) {
      container.addEnv("NAME=" + name).addHosts("192.0.2.1 " + name);
      container.addConfigsBuilder().setConfigId(config.getId()).setConfigName(config.getSpec().getAnnotations().getName())
          .getFileBuilder().setName(name).setUid("0").setGid("0");
      spec.getTaskBuilder().getNetworksBuilderList().forEach(network -> network.addAliases(name));
      if (random.nextInt(3) == 0) {
        container.addMountsBuilder().setType(Mount.Type.VOLUME).setSource("data-" + random.nextInt(3)).setTarget("/data/" + name);
      }
    }
    for (int port = random.nextInt(4); port > 0; port--) {
      spec.getEndpointBuilder().addPorts(port(9000 + 10 * number + port));
    }
    if (random.nextInt(4) == 0) {
      spec.getAnnotationsBuilder().putLabels(Route.LABEL,
          random.ints(2, 0, 3).mapToObj(host -> "host" + number + host + ".test").collect(Collectors.joining(", ")));
    }
    return spec.build();
  }

  private PortConfig port(int published) {
    return PortConfig.newBuilder().setTargetPort(80 + random.nextInt(2)).setPublishedPort(random.nextBoolean() ? 0 : published)
        .setProtocol(random.nextInt(4) == 0 ? PortConfig.Protocol.UDP : PortConfig.Protocol.TCP)
        .setPublishMode(random.nextInt(4) == 0 ? PortConfig.PublishMode.HOST : PortConfig.PublishMode.INGRESS).build();
  }

  /** Shuffles every list at any depth, and sometimes repeats or removes an entry. */
  @SuppressWarnings("unchecked")
  <T extends Message> T scramble(T message) {
    Message.Builder result = message.toBuilder();
    message.getAllFields().forEach((field, value) -> result.setField(field, scrambleField(field, value)));
    return (T) result.build();
  }

  private Object scrambleField(FieldDescriptor field, Object value) {
    return switch (value) {
      case Message message -> scramble(message);
      case List<?> list when !field.isMapField() -> scrambleList(field, list);
      default -> value;
    };
  }

  private List<Object> scrambleList(FieldDescriptor field, List<?> list) {
    List<Object> entries = new ArrayList<>(list);
    switch (random.nextInt(8)) {
      case 0, 1, 2 -> entries.add(list.get(random.nextInt(list.size())));
      case 3 -> entries.removeLast();
      default -> { }
    }
    entries.replaceAll(entry -> scrambleField(field, entry));
    Collections.shuffle(entries, random);
    return entries;
  }
}
