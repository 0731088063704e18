package io.swarmd.interop.beside;

import io.swarmd.interop.Swarmd;
import io.swarmd.interop.stack.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A Docker Engine on each machine, which runs the tasks of the node there but is in no swarm itself. */
public final class Engines implements MachineSwarm.Executors {

  private final Function<String, List<String>> programs;
  private final Map<String, Engine> byMachine = new ConcurrentHashMap<>();

  /** @param programs the Engine's command with its flags, by the name of the machine */
  public Engines(Function<String, List<String>> programs) {
    this.programs = programs;
  }

  @Override
  public List<String> prepare(Machine machine, Path directory) {
    Path own = directory.resolve("engine");
    emptyWhenSwitchedOn(machine, Path.of("/run/docker"));
    emptyWhenSwitchedOn(machine, own.resolve("exec"));
    try {
      Files.deleteIfExists(own.resolve("pid"));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    Engine engine = new Engine(machine, own, programs.apply(machine.name()));
    PythonImage.importInto(engine);
    byMachine.put(machine.name(), engine);
    return List.of("--executor", "docker", "--engine-addr", engine.address());
  }

  /** Gives each machine its own empty, memory-backed directory for the Engine's plugins and the state of running containers. */
  private static void emptyWhenSwitchedOn(Machine machine, Path directory) {
    machine.run("mkdir", "-p", directory.toString()).orFail();
    machine.run("mount", "-t", "tmpfs", "tmpfs", directory.toString()).orFail();
  }

  public Engine of(Swarmd node) {
    return byMachine.get(node.machine().name());
  }
}
