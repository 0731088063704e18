package io.swarmd.simulation.cluster;

import com.google.protobuf.ByteString;
import io.swarmd.agent.Agent;
import io.swarmd.agent.AgentListener;
import io.swarmd.agent.AgentSettings;
import io.swarmd.agent.NodeFeatures;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.simulation.certificate.NodeCertificate;
import io.swarmd.simulation.machine.ProcessEnvironment;
import io.swarmd.simulation.machine.SimulatedMachine;
import io.swarmd.simulation.network.SimulatedConnections;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.simulation.storage.MachineDisks;
import java.time.Duration;
import java.util.Optional;

/** A simulated worker. Its machine and its agent's database survive a crash of the agent. */
public final class SimulatedWorker {

  private final SimulatedEnvironment environment;
  private final String nodeId;
  private final SimulatedConnections connections;
  private final Observer observer;
  private final MachineDisks disks;
  private final SimulatedMachine machine;
  private final MemoryTaskDatabase database = new MemoryTaskDatabase();
  private final NodeCertificate certificate;
  private Duration clockShift = Duration.ZERO;
  private Optional<Running> running = Optional.empty();
  private boolean removed;

  private record Running(ProcessEnvironment process, Agent agent) {}

  SimulatedWorker(SimulatedEnvironment environment, String nodeId, NodeDescription description,
      SimulatedConnections connections, MachineDisks disks, Observer observer) {
    this.environment = environment;
    this.nodeId = nodeId;
    this.connections = connections;
    this.disks = disks;
    this.observer = observer;
    this.certificate = new NodeCertificate(nodeId, connections);
    this.machine = new SimulatedMachine(environment, nodeId, description, disks, observer);
  }

  public String nodeId() {
    return nodeId;
  }

  public SimulatedMachine machine() {
    return machine;
  }

  public NodeCertificate certificate() {
    return certificate;
  }

  public boolean isRunning() {
    return running.isPresent();
  }

  void start() {
    ProcessEnvironment process = new ProcessEnvironment(environment, clockShift);
    AgentSettings settings = AgentSettings.defaults().withTlsInfo(certificate::tlsInfo);
    NodeFeatures features = new NodeFeatures(connections);
    features.onNetworks(machine);
    features.useWatchdog(machine);
    Agent agent = new Agent(process, settings, features, machine, disks, database, new AgentListener() {
      @Override
      public void changed(Optional<Node> node, Optional<ByteString> rootCa) {
        certificate.changed(node, rootCa);
      }

      @Override
      public void ended(RuntimeException failure) {
        if (!removed) {
          observer.violation("the agent of " + nodeId + " ended by itself: " + failure);
        }
      }
    });
    certificate.start(process, agent::describeAgain).thenRun(agent::start);
    running = Optional.of(new Running(process, agent));
  }

  /** Stops its tasks and reports that, as when the machine shuts down. Crash it afterwards. */
  public void stopTasks() {
    running.ifPresent(now -> now.agent().stop(Duration.ofSeconds(2)));
  }

  /** Crashes the agent. Its tasks keep running. */
  void crash() {
    running.ifPresent(now -> {
      clockShift = now.process().clockShift();
      now.agent().crash();
      now.process().kill();
    });
    running = Optional.empty();
  }

  /** Call this when the node is removed from the cluster. Its agent may then end. */
  void markRemoved() {
    removed = true;
  }

  /** Changes the hardware of the machine. The agent reports it at once, or when it starts. */
  public void changeHardware(NodeDescription description) {
    machine.changeHardware(description);
    running.ifPresent(now -> now.agent().describeAgain());
  }

  void shiftClock(Duration by) {
    running.ifPresent(now -> now.process().shiftClock(by));
  }
}
