package io.swarmd.agent.docker;

import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;

/** Tasks on a real Engine whose containers can be in cluster networks, limited to one machine. */
abstract class NetworkedEngine extends RealEngine {

  static final Consumer<ContainerSpec.Builder> QUICK_END = spec -> spec.setStopGracePeriod(seconds(0));

  MachineNetworks networks;
  final OneNodesManagers managers = new OneNodesManagers(task -> node.assign(task), task -> node.remove(task));

  /** Gives the Engine its own plugin directory: Engines use a fixed path, and all test machines share this machine's files. */
  @BeforeAll
  static void ownPlugins() throws IOException {
    Files.createDirectories(plugins());
    machine.run("mount", "--bind", plugins().toString(), "/run/docker/plugins").orFail();
    MachineNetworks.prepare(machine);
  }

  static Path plugins() {
    return folder.path().resolve("plugins");
  }

  @Override
  DockerExecutor executor() {
    networks = new MachineNetworks(machine);
    DockerExecutor executor = DockerExecutor.open(engine.address(), nodeId(), networks, plugins());
    executor.setAttachments(managers);
    return executor;
  }

  static NetworkAttachment.Builder overlay(String name, String... addresses) {
    NetworkAttachment.Builder attachment = NetworkAttachment.newBuilder().addAllAddresses(List.of(addresses));
    Network.Builder network = attachment.getNetworkBuilder().setId("id-" + name)
        .setDriverState(Driver.newBuilder().setName("overlay"));
    network.getSpecBuilder().getAnnotationsBuilder().setName(name);
    network.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setGateway("10.9.0.1"));
    return attachment;
  }

  static String inspect(Task.Builder task, String format) {
    return engine.docker("inspect", "-f", format, "web.1." + task.getId()).orFail();
  }

  List<String> engineNetworks() {
    return engine.docker("network", "ls", "--filter", "driver=swarmd", "--format", "{{.Name}}").orFail().lines().toList();
  }

  ContainerNetwork served(Task.Builder task) {
    return networks.opened.get(task.getId()).getLast();
  }
}
