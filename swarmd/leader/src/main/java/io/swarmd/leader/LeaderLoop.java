package io.swarmd.leader;

import io.swarmd.allocator.Allocator;
import io.swarmd.allocator.AllocatorSettings;
import io.swarmd.allocator.key.NetworkKeyRotation;
import io.swarmd.allocator.tunnel.TunnelAdmissions;
import io.swarmd.ca.issuance.CertificateIssuer;
import io.swarmd.ca.issuance.SigningLoop;
import io.swarmd.ca.rotation.RotationLoop;
import io.swarmd.ca.unregistered.UnregisteredNodes;
import io.swarmd.identity.external.ExternalAuthorities;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.membership.machine.CoLocatedEngines;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.scaling.TaskUse;
import io.swarmd.orchestrator.TaskOrchestrator;
import io.swarmd.orchestrator.dependency.SecretAndConfigRotation;
import io.swarmd.orchestrator.enforcer.ConstraintEnforcer;
import io.swarmd.orchestrator.enforcer.GroupEnforcer;
import io.swarmd.orchestrator.enforcer.VolumeEnforcer;
import io.swarmd.orchestrator.image.ImagePruning;
import io.swarmd.orchestrator.image.ImagesOnNodes;
import io.swarmd.orchestrator.job.AbandonedOneOffs;
import io.swarmd.orchestrator.reaper.TaskReaper;
import io.swarmd.orchestrator.rollout.Rollouts;
import io.swarmd.orchestrator.scaling.Scaler;
import io.swarmd.orchestrator.schedule.ExecJobs;
import io.swarmd.orchestrator.schedule.Schedules;
import io.swarmd.orchestrator.schedule.TaskCommands;
import io.swarmd.orchestrator.schedule.TimeLimits;
import io.swarmd.orchestrator.startorder.StartGate;
import io.swarmd.scheduler.Scheduler;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Store;
import io.swarmd.store.control.ControlLoopRunner;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.stack.DeployActivity;
import io.swarmd.volumes.DriverControllers;
import io.swarmd.volumes.VolumeLoop;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A control loop that runs on the leader.
 *
 * @param name the control loop's name, as shown in metrics
 * @param environment provides its thread
 * @param control creates it for each term
 */
public record LeaderLoop(String name, Environment environment, Supplier<? extends ControlLoop> control) {

  /**
   * What managers may have in different ways.
   *
   * @param secrets for network keys and join tokens
   * @param networkKeyPeriod from one rotation of the network keys to the next
   * @param issuers sign certificates where the cluster has a key
   * @param externalCas sign them where it leaves that to others
   * @param drivers make cluster volumes
   * @param commands runs commands in tasks
   * @param usage what tasks use, as their nodes have reported it
   * @param requests what tasks have counted, for updates that go by their share of errors
   * @param images lists and removes the images of nodes
   */
  public record Settings(SecureRandom secrets, Duration networkKeyPeriod, CertificateIssuer.Source issuers,
      ExternalAuthorities externalCas, AllocatorSettings allocation, DriverControllers drivers, TaskCommands commands,
      TaskUse usage, RequestCounts requests, ImagesOnNodes images, DeployActivity deploys) {}

  /**
   * All control loops of the leader. A new one is added here or to its feature: managers and the simulation run this list.
   *
   * @param dedicated gives each loop a thread
   * @param shared for loops that one change wakes together: they share a thread while they have little to do
   */
  public static List<LeaderLoop> all(Environment dedicated, Environment shared, ManagerGroup managers, Settings settings,
      List<ManagerFeature> features) {
    Stream<LeaderLoop> core = Stream.of(
        new LeaderLoop("network key rotation", shared,
            () -> new NetworkKeyRotation(settings.secrets(), settings.networkKeyPeriod())),
        // Signing takes a while, and many nodes may join at once.
        new LeaderLoop("certificate-signing", dedicated, () -> new SigningLoop(settings.externalCas(), settings.issuers())),
        new LeaderLoop("unregistered-nodes", shared, () -> new UnregisteredNodes(
            nodeId -> managers.members().stream().anyMatch(member -> member.nodeId().equals(nodeId)))),
        new LeaderLoop(ReleaseRaiser.NAME, shared, () -> new ReleaseRaiser(managers)),
        new LeaderLoop(HeartbeatReset.NAME, shared, HeartbeatReset::new),
        new LeaderLoop("root-rotation", shared, () -> new RotationLoop(settings.secrets())),
        new LeaderLoop("allocator", shared, () -> new Allocator(settings.allocation())),
        new LeaderLoop("tunnels", shared, TunnelAdmissions::new),
        new LeaderLoop("scheduler", shared, Scheduler::new),
        new LeaderLoop("task-orchestrator", shared, () -> new TaskOrchestrator(dedicated)),
        new LeaderLoop("rollouts", shared, () -> new Rollouts(settings.requests())),
        new LeaderLoop("task-reaper", shared, TaskReaper::new),
        new LeaderLoop("schedules", shared, Schedules::new),
        new LeaderLoop("time-limits", shared, TimeLimits::new),
        new LeaderLoop("exec-jobs", shared, () -> new ExecJobs(settings.commands())),
        new LeaderLoop("scaling", shared, () -> new Scaler(settings.usage())),
        new LeaderLoop("one-offs", shared, AbandonedOneOffs::new),
        new LeaderLoop("start-gate", shared, () -> new StartGate(settings.deploys())),
        new LeaderLoop("changed-data", shared, SecretAndConfigRotation::new),
        new LeaderLoop("constraint-enforcer", shared, ConstraintEnforcer::new),
        new LeaderLoop("group-enforcer", shared, GroupEnforcer::new),
        new LeaderLoop("volumes", shared, () -> new VolumeLoop(settings.drivers())),
        new LeaderLoop("volume-enforcer", shared, VolumeEnforcer::new),
        new LeaderLoop("image-pruning", shared, () -> new ImagePruning(settings.images())),
        new LeaderLoop("engines-beside", shared, CoLocatedEngines::new));
    return Stream.concat(core, features.stream().flatMap(feature -> feature.loops(shared, managers).stream())).toList();
  }

  /**
   * Starts it for a term.
   *
   * @return stops it
   */
  public Runnable start(Store store, long term, Metrics metrics) {
    EventLoop loop = environment.newLoop(name);
    ControlLoopRunner runner = ControlLoopRunner.start(environment, store, control.get(), loop, term, metrics);
    return () -> {
      runner.close();
      loop.close();
    };
  }
}
