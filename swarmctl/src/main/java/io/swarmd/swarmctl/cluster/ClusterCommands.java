package io.swarmd.swarmctl.cluster;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.ExternalCA;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.KeyRotation;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupBegin;
import io.swarmd.api.v1.BackupManifest;
import io.swarmd.api.v1.BackupPart;
import io.swarmd.api.v1.TakeBackupRequest;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.SavedText;
import io.swarmd.model.time.Durations;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.ClusterLookup;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Pairs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/** The cluster commands (control sheet, 18.5). */
public final class ClusterCommands {

  private static final Listing<Cluster> CLUSTERS = Listing.of(2, Cluster::getId, Output::json)
      .column("ID", Cluster::getId)
      .column("Name", cluster -> cluster.getSpec().getAnnotations().getName())
      .wide()
      .column("Autolock", cluster -> Boolean.toString(cluster.getSpec().getEncryptionConfig().getAutoLockManagers()))
      .age("Created", cluster -> cluster.getMeta().getCreatedAt())
      .age("Updated", cluster -> cluster.getMeta().getUpdatedAt());

  private ClusterCommands() {}

  /** The commands that work over ssh build on this package. */
  public static Group group(Supplier<Command> create, Supplier<Command> restore, Supplier<Command> upgrade,
      Supplier<Command> report) {
    return Group.of("cluster", "Cluster management", () -> List.of(
        Command.of("ls", "List clusters", "", ArgumentRule.none("ls command takes no arguments"), CLUSTERS.flags(),
            in -> CLUSTERS.show(in, () ->
                in.control().listClusters(ListClustersRequest.getDefaultInstance()).getClustersList())),
        Command.of("inspect", "Inspect clusters", "<cluster name>...", ArgumentRule.some("cluster name missing"),
            List.of(Output.INSPECT_FORMAT, Output.PRETTY), in -> Output.each(in, typed -> inspect(in, typed))),
        create.get(),
        upgrade.get(),
        ClusterUpdate.command(),
        ClusterBackup.command(),
        SwarmBackupCommands.list(),
        SwarmBackupCommands.keys(),
        restore.get(),
        report.get(),
        JoinToken.command(),
        UnlockKey.command()));
  }

  private static void inspect(Invocation in, String typed) {
    Cluster cluster = Objects.cluster(in.control(), typed);
    Output.one(in, cluster, () -> json(in, cluster), () -> ClusterDetails.print(in, cluster));
  }

  /** Adds the progress of a root rotation, which is computed from the nodes' certificates. */
  private static String json(Invocation in, Cluster cluster) {
    return cluster.getRootCa().hasRootRotation()
        ? Output.json(cluster, "rootRotationStatus", RootRotationStatus.of(in, cluster).json()) : Output.json(cluster);
  }

  /**
   * {@code cluster backup}: saves the state of the whole cluster in a file, encrypted with a new key. SwarmKit has no such
   * command.
   */
  public static final class ClusterBackup {

    private static final Flag OUTPUT = new Flag("--output", "-o", Flag.Kind.TEXT, "", "File to write; it must not exist");
    public static final Flag KEY = Flag.text("--restore-key-file",
        "File with the backup's encryption key, in unlock key format; by default one is generated and printed");

    private ClusterBackup() {}

    static Command command() {
      return Command.of("backup", "Write the state of the cluster to a file", "",
          ArgumentRule.none("backup command takes no arguments"), List.of(OUTPUT, KEY), ClusterBackup::take);
    }

    private static void take(Invocation in) {
      if (in.text(OUTPUT.name()).isEmpty()) {
        throw new CommandException("--output: name the file to write, as in 'swarmctl cluster backup -o swarm.backup'");
      }
      write(in, Path.of(in.text(OUTPUT.name())));
    }

    public static void write(Invocation in, Path target) {
      TakeBackupRequest request = TakeBackupRequest.newBuilder().setRestoreKey(key(in)).build();
      try (AtomicFile file = AtomicFile.create(target)) {
        receive(in, in.backup().takeBackup(request), file);
      } catch (IOException refused) {
        throw new CommandException("cannot write " + target + ": " + AtomicFile.reason(refused));
      }
    }

    private static String key(Invocation in) {
      if (!in.given(KEY.name())) {
        return "";
      }
      return FileArgument.of(in, KEY).read(file -> {
        String key = PastedText.word(SavedText.of(file));
        if (!key.startsWith("SWMKEY-1-")) {
          throw new IllegalArgumentException("holds no key: SWMKEY-1-...");
        }
        return key;
      });
    }

    private static void receive(Invocation in, Iterator<BackupPart> parts, AtomicFile file) throws IOException {
      BackupBegin begin = BackupBegin.getDefaultInstance();
      boolean whole = false;
      while (parts.hasNext()) {
        BackupPart part = parts.next();
        switch (part.getPartCase()) {
          case BEGIN -> begin = part.getBegin();
          case DATA -> file.write(part.getData().toByteArray());
          case END -> {
            whole = true;
            file.check(part.getEnd().getBytes(), part.getEnd().getSha256().toByteArray());
          }
          case PART_NOT_SET -> { }
        }
      }
      if (!whole) {
        throw new CommandException("the manager sent an incomplete backup; nothing was written, try again");
      }
      file.keep();
      report(in, begin, file);
    }

    private static void report(Invocation in, BackupBegin begin, AtomicFile file) {
      BackupManifest manifest = begin.getManifest();
      in.out().printf("%s: %d objects of cluster %s at version %d, %d bytes, taken %s%n", file.target(),
          manifest.getObjects(), manifest.getClusterId(), manifest.getVersion(), file.bytes(),
          Instant.ofEpochSecond(manifest.getTakenAt().getSeconds()));
      if (!begin.getRestoreKey().isEmpty()) {
        in.out().println("Restore key, shown only now; without it the backup is of no use: " + begin.getRestoreKey());
      }
      if (begin.getMaybeOutdated()) {
        in.err().println("Warning: this manager has no leader; its latest changes may be missing in the backup.");
      }
    }
  }

  /** Shows how another machine can join the cluster, like {@code docker swarm join-token}. */
  private static final class JoinToken {

    private static final Flag ROTATE = Flag.toggle("--rotate", "rotate the token first, invalidating the old one");
    private static final Flag QUIET = Flag.toggle(Output.QUIET.name(), "-q", "show the token only");
    private static final String WORKER = "worker";
    private static final String MANAGER = "manager";

    private JoinToken() {}

    static Command command() {
      String missing = "specify the role of the new node: worker or manager";
      return Command.of("join-token", "Show the join command and token", "worker|manager",
          ArgumentRule.one(missing, missing), List.of(ROTATE, QUIET), JoinToken::show);
    }

    private static void show(Invocation in) {
      String role = in.argument();
      if (!role.equals(WORKER) && !role.equals(MANAGER)) {
        throw new UsageException("unknown role " + role + ": must be worker or manager");
      }
      if (in.on(ROTATE.name())) {
        ClusterLookup.rotate(in, KeyRotation.newBuilder()
            .setWorkerJoinToken(role.equals(WORKER)).setManagerJoinToken(role.equals(MANAGER)));
      }
      JoinTokens tokens = ClusterLookup.of(in).getRootCa().getJoinTokens();
      String token = role.equals(WORKER) ? tokens.getWorker() : tokens.getManager();
      if (token.isEmpty()) {
        throw new CommandException("you may not see the join tokens: that is for admins");
      }
      if (in.on(QUIET.name())) {
        in.out().println(token);
        return;
      }
      String manager = address(in);
      // As an argument, the token would stay in the shell's history, and in the arguments of a parent process such as sudo.
      in.out().println("To add a " + role + " to this swarm, save this token on its machine, in a file that only root can read:");
      in.out().println();
      in.out().println("    " + token);
      in.out().println();
      in.out().println("Then run there:");
      in.out().println();
      in.out().println("    swarmd --join-addr " + manager + " --join-token-file FILE");
      in.out().println();
      if (role.equals(WORKER)) { // a Docker Engine can only be a worker here
        in.out().println("or, to join with a Docker Engine:");
        in.out().println();
        in.out().println("    docker swarm join --token " + token + " " + manager);
        in.out().println();
      }
    }

    /** Returns the leader's address. Any manager would do, but the leader is certainly running. */
    private static String address(Invocation in) {
      List<ManagerStatus> managers = in.listNodes().stream()
          .filter(Node::hasManagerStatus).map(Node::getManagerStatus).toList();
      return managers.stream().filter(ManagerStatus::getLeader).findFirst()
          .or(() -> managers.stream().findFirst()).map(ManagerStatus::getAddr).orElse("MANAGER:PORT");
    }
  }

  /** The details of the cluster (control sheet, 18.5). */
  private static final class ClusterDetails {

    private ClusterDetails() {}

    static void print(Invocation in, Cluster cluster) {
      ClusterSpec spec = cluster.getSpec();
      Columns details = Columns.properties().property("ID", cluster.getId())
          .property("Name", spec.getAnnotations().getName());
      if (spec.getAnnotations().getLabelsCount() > 0) {
        details.line("Labels:");
        Pairs.sorted(spec.getAnnotations().getLabelsMap()).forEach((key, value) -> details.line("  " + key + "=" + value));
      }
      details.line("Orchestration settings:")
          .line("  Task history entries: " + spec.getOrchestration().getTaskHistoryRetentionLimit())
          .line("Dispatcher settings:")
          .line("  Dispatcher heartbeat period: " + span(spec.getDispatcher().getHeartbeatPeriod()))
          .line("Certificate Authority settings:");
      if (spec.getCaConfig().hasNodeCertExpiry()) {
        details.line("  Certificate Validity Duration: " + span(spec.getCaConfig().getNodeCertExpiry()));
      }
      if (spec.getCaConfig().getExternalCasCount() > 0) {
        details.line("  External CAs:");
        for (ExternalCA authority : spec.getCaConfig().getExternalCasList()) {
          details.line("    " + authority.getProtocol() + ": " + authority.getUrl() + otherRoot(authority, cluster));
        }
      }
      if (cluster.getRootCa().hasRootRotation()) {
        RootRotationStatus rotation = RootRotationStatus.of(in, cluster);
        details.line("  Root Rotation: to " + rotation.targetDigest()).line("    " + rotation.line());
      }
      JoinTokens tokens = cluster.getRootCa().getJoinTokens();
      details.line("  Join Tokens:")
          .line("    Worker: " + tokens.getWorker()).line("    Manager: " + tokens.getManager());
      if (spec.getTaskDefaults().hasLogDriver()) {
        logDriver(details, spec.getTaskDefaults().getLogDriver());
      }
      details.print(in.out());
    }

    /** Returns which root an external CA signs for, unless it is the cluster's current one, as usual. */
    private static String otherRoot(ExternalCA authority, Cluster cluster) {
      boolean current = authority.getCaCert().isEmpty() || Arrays.equals(certificates(authority.getCaCert()),
          certificates(cluster.getRootCa().getCaCert()));
      return current ? "" : " for root " + RootRotationStatus.digest(authority.getCaCert());
    }

    private static byte[] certificates(ByteString text) {
      return CertificateText.extract(text.toByteArray());
    }

    private static void logDriver(Columns details, Driver driver) {
      details.property("Default Log Driver", driver.getName());
      Pairs.sorted(driver.getOptionsMap()).forEach((key, value) ->
          details.line("  " + key, value.isEmpty() ? "" : ": " + value));
    }

    private static String span(com.google.protobuf.Duration span) {
      return Durations.format(Duration.ofSeconds(span.getSeconds(), span.getNanos()));
    }
  }
}
