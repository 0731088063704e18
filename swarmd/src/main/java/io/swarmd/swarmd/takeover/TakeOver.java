package io.swarmd.swarmd.takeover;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.raftstore.backup.BackupContents;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.manager.ImportedCluster;
import io.swarmd.swarmd.manager.Restoration;
import io.swarmd.takeover.EngineSwarm;
import io.swarmd.takeover.EngineSwarmReader;
import io.swarmd.takeover.ImportedObjects;
import io.swarmd.takeover.TakeOverException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The swarm in the directory of its last manager, a Docker Engine.
 *
 * @param directory the Engine's; only read
 */
public record TakeOver(Path directory, EngineSwarm swarm) implements ImportedCluster {

  private static final String FLAG = "--take-over";

  /**
   * Reads the swarm, and checks that this manager can continue it.
   *
   * @throws InvalidOption with one line that names the remedy
   */
  public static TakeOver of(Options options) {
    rejectIfAlreadyDone(options);
    TakeOver found = load(options);
    TakeOverChecks.validate(found.swarm, options);
    return found;
  }

  /**
   * Prints the content of the swarm and the differences after the take-over, before anything is done.
   *
   * @return whether to continue: false after a dry run
   * @throws InvalidOption as {@link #of}; a dry run still prints what it found
   */
  public static boolean announce(Options options, PrintStream out) {
    if (!options.takeOver.dryRun) {
      rejectIfAlreadyDone(options);
    }
    TakeOver found = load(options);
    Report report = new Report(found.directory, found.swarm);
    if (options.takeOver.dryRun) {
      report.findings().forEach(out::println);
    }
    TakeOverChecks.validate(found.swarm, options);
    if (Files.isDirectory(options.stateDirectory)) {
      Restoration.requireUnused(found, options.stateDirectory);
    }
    if (options.takeOver.dryRun) {
      report.stepsAfterDryRun().forEach(out::println);
      return false;
    }
    report.findings().forEach(out::println);
    report.stepsAfterStart().forEach(out::println);
    return true;
  }

  /**
   * The Engine's directory may now belong to a worker, or be gone. An error about it would mislead a user who left the flag in
   * place.
   */
  private static void rejectIfAlreadyDone(Options options) {
    if (StoredNode.in(options.stateDirectory).exists()) {
      throw new InvalidOption(FLAG + ": the swarm was taken over already: leave the flag out. " + options.stateDirectory
          + " holds this node; to start over, empty it with 'swarmd leave --force'");
    }
  }

  private static TakeOver load(Options options) {
    try {
      return new TakeOver(options.takeOver.directory, EngineSwarmReader.read(options.takeOver.directory, options.unlockKey()));
    } catch (TakeOverException unusable) {
      throw new InvalidOption(FLAG + ": " + unusable.getMessage());
    }
  }

  @Override
  public String flag() {
    return FLAG;
  }

  @Override
  public BackupContents read() {
    return ImportedObjects.of(swarm, usesExternalCa() ? swarm.self().nodeId() : "");
  }

  private boolean usesExternalCa() {
    return swarm.cluster().getRootCa().getCaKey().isEmpty();
  }

  /** Without the CA's key no new certificate can be signed, so the old manager's node identity is kept. */
  @Override
  public Optional<NodeCredentials> credentials(RootCertificates roots, Instant now) {
    try {
      return Optional.of(NodeCredentials.verified(swarm.certificate(), swarm.key().key(), roots, now));
    } catch (IdentityException unusable) {
      throw new InvalidOption(FLAG + ": the manager's certificate in " + directory + " cannot be used, and only an external CA "
          + "could sign another: " + unusable.getMessage());
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  /** Finds reasons against taking over the swarm now (docs/reference/take-over.md, 4). Pure. */
  private static final class TakeOverChecks {

    private TakeOverChecks() {}

    /** @throws InvalidOption with the first reason, and the remedy */
    static void validate(EngineSwarm swarm, Options options) {
      all(swarm, options).findFirst().ifPresent(obstacle -> {
        throw new InvalidOption("--take-over: " + obstacle);
      });
    }

    /** A dry run may come early, so it prints all reasons to resolve before the real run. */
    private static Stream<String> all(EngineSwarm swarm, Options options) {
      Stream<Optional<String>> always = Stream.of(rotation(swarm), otherKey(swarm, options.unlockKey()));
      Stream<Optional<String>> then = options.takeOver.dryRun ? Stream.empty()
          : Stream.of(others(swarm, options), demoted(swarm, options), running(swarm), address(swarm, options));
      return Stream.concat(always, then).flatMap(Optional::stream);
    }

    private static Optional<String> rotation(EngineSwarm swarm) {
      return when(swarm.cluster().getRootCa().hasRootRotation(), "the swarm's root CA is being rotated: start its Engine again, "
          + "and wait until 'docker swarm ca --rotate' has ended");
    }

    /** While a swarm is being locked, a manager's own keys may still be unencrypted. */
    private static Optional<String> otherKey(EngineSwarm swarm, Optional<UnlockKey> given) {
      Optional<UnlockKey> wanted = KeyLock.of(swarm.cluster()).key();
      return when(swarm.key().lock().isEmpty() && given.isPresent() && wanted.isPresent() && !given.equals(wanted),
          "the swarm is locked with another key than that of --unlock-key");
    }

    private static Optional<String> others(EngineSwarm swarm, Options options) {
      return when(!swarm.others().isEmpty() && !options.recovery.forceNewCluster, "the swarm has other managers: "
          + names(swarm.others()) + ". Start its Engine again and demote them, one at a time: 'docker node demote'. If they are "
          + "lost or stay off for good, add --force-new-cluster");
    }

    private static String names(List<KnownManager> managers) {
      return managers.stream().map(manager -> manager.nodeId() + " at " + manager.address()).collect(Collectors.joining(", "));
    }

    private static Optional<String> demoted(EngineSwarm swarm, Options options) {
      return when(!swarm.stillManagers().isEmpty() && !options.recovery.forceNewCluster, "managers were demoted a moment ago and "
          + "are not yet workers: " + Report.names(swarm.stillManagers()) + ". Start its Engine again and wait until --dry-run "
          + "names none");
    }

    private static Optional<String> running(EngineSwarm swarm) {
      return swarm.state().running().map(engine -> "its Engine is still running: stop it first, with '" + engine.stop() + "'");
    }

    /** Workers connect only to the managers that they already know. */
    private static Optional<String> address(EngineSwarm swarm, Options options) {
      String advertised = options.advertiseRemoteApi.isEmpty() ? options.listenRemoteApi : options.advertiseRemoteApi;
      boolean known = Stream.concat(Stream.of(swarm.self()), swarm.others().stream())
          .anyMatch(manager -> HostAndPort.parse(advertised).toString().equals(manager.address()));
      return when(!known, "the swarm's nodes look for their manager at " + swarm.self().address()
          + ": add --listen-remote-api " + swarm.self().address());
    }

    private static Optional<String> when(boolean holds, String obstacle) {
      return holds ? Optional.of(obstacle) : Optional.empty();
    }
  }
}
