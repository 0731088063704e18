package io.swarmd.interop.beside;

import static io.swarmd.testtools.Waits.await;

import io.swarmd.interop.Commands;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A manager, a worker and a stock Engine as a second worker, with Debian's docker-registry for their plugins. */
final class PluginRegistry implements AutoCloseable {

  private final MachineSwarm machines = MachineSwarm.builder().managers(1).workers(1)
      .executor(TaskExecutor.containers(SharedEngines.ALLOW_TEST_REGISTRY))
      .stockWorkers("stock").stockFlags(SharedEngines.ALLOW_TEST_REGISTRY, "--experimental").start();
  private final String registry = machines.ipv4(machines.client()) + ":5000";
  private final Engine stock = machines.engine("stock");

  PluginRegistry() throws IOException {
    Path config = Files.writeString(directory().resolve("registry.yml"), """
        version: 0.1
        storage: {filesystem: {rootdirectory: %s}}
        http: {addr: "%s"}
        """.formatted(directory().resolve("registry"), registry));
    machines.client().daemon(directory().resolve("registry.log"), List.of("docker-registry", "serve", config.toString()));
    PythonImage.importInto(stock);
  }

  Path directory() {
    return machines.directory();
  }

  Swarm swarm() {
    return machines.swarm();
  }

  Swarmd manager() {
    return machines.nodes().getFirst();
  }

  String managerSocket() {
    return manager().dockerHost().substring("unix://".length());
  }

  Swarmd worker() {
    return machines.nodes().getLast();
  }

  Engine engineOf(Swarmd node) {
    return machines.engineOf(node);
  }

  Engine stock() {
    return stock;
  }

  List<Engine> engines() {
    return List.of(engineOf(manager()), engineOf(worker()), stock);
  }

  /** Pushes the plugin in a directory, with a new configuration, and returns its reference. No Engine keeps it. */
  String push(String name, Path plugin, String config) throws IOException {
    String reference = remote(name);
    Files.writeString(plugin.resolve("config.json"), config);
    // The Engine refuses files that it has stored before.
    Files.writeString(plugin.resolve("rootfs/version"), name);
    Engine engine = engineOf(manager());
    engine.docker("plugin", "create", reference, plugin.toString()).orFail();
    await("the registry answers").atMost(Swarm.PATIENCE).until(() -> engine.docker("plugin", "push", reference).succeeded());
    engine.docker("plugin", "rm", reference).orFail();
    return reference;
  }

  String remote(String name) {
    return registry + "/" + name;
  }

  /** Creates a directory for {@link #push} with these programs of this machine and their libraries. */
  Path pluginWith(String name, String... programs) throws IOException {
    Path root = Files.createDirectories(directory().resolve(name).resolve("rootfs"));
    manager().machine().run("bash", "-ec", """
        cd "$0"; mkdir -p usr/bin
        for program in $1; do
          cp -L "$(command -v $program)" usr/bin/$program
          ldd usr/bin/$program | grep -o '/[^ ]*' | xargs -r cp -L --parents -t .
        done""", root.toString(), String.join(" ", programs)).orFail();
    return root.getParent();
  }

  /** Creates or updates a plugin service through the Docker API, since the docker CLI cannot. The JSON has single quotes. */
  void apply(String service, String pluginSpec) {
    String body = "{'Name':'" + service + "','TaskTemplate':{'Runtime':'plugin','PluginSpec':" + pluginSpec
        + ",'RestartPolicy':{'Delay':1000000000}},'UpdateConfig':{'Monitor':1000000000,'FailureAction':'continue'}}";
    Commands.retryOnConflict(() -> manager().machine().run("curl", "-sS", "--fail-with-body", "--unix-socket",
        managerSocket(), "--json", body.replace('\'', '"'), "localhost/services/"
        + swarm().service(service).map(found -> service + "/update?version=" + found.getMeta().getVersion().getIndex())
            .orElse("create"))).orFail();
  }

  @Override
  public void close() throws IOException {
    stock.close();
    machines.close();
  }
}
