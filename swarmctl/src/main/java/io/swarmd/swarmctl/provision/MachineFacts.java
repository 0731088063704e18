package io.swarmd.swarmctl.provision;

import io.swarmd.swarmctl.connection.SshTarget;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** What inspect.sh has found on a machine. Pure. */
record MachineFacts(SshTarget target, Replies found, Optional<Membership> membership) {

  private static final Map<String, Integer> MIN_VERSIONS = Map.of("debian", 12, "ubuntu", 22);

  static MachineFacts of(SshTarget target, Replies found) {
    return new MachineFacts(target, found, found.all("certificate").stream().findFirst().map(Membership::of));
  }

  static String name(SshTarget target) {
    return target.url().substring(SshTarget.SCHEME.length());
  }

  String name() {
    return name(target);
  }

  /** Differs even between clones of one disk image. */
  String identity() {
    return found.text("identity");
  }

  String hostname() {
    return found.text("hostname");
  }

  String user() {
    return found.text("user");
  }

  boolean mayUseDocker() {
    return user().equals("root") || found.all("docker-group").contains(user());
  }

  String architecture() {
    return found.text("architecture");
  }

  String distribution() {
    return found.text("distribution");
  }

  /** Debian's testing branch has no number. */
  boolean canInstallPackages() {
    String[] parts = distribution().split("[ .]", -1);
    return MIN_VERSIONS.containsKey(parts[0])
        && (parts.length == 1 || ServerPackage.VERSIONS.compare(parts[1], MIN_VERSIONS.get(parts[0]).toString()) >= 0);
  }

  boolean hasSystemd() {
    return found.has("systemd");
  }

  /** Empty if neither ufw nor firewalld is active. */
  String firewall() {
    return found.text("firewall");
  }

  /** By Debian's names. */
  List<String> missingPackages() {
    return found.all("missing").stream().sorted().toList();
  }

  /** The smaller of the free spaces in /usr and /var; empty if it is unknown. */
  OptionalLong freeMib() {
    return found.all("free-mib").stream().filter(number -> number.matches("\\d+")).mapToLong(Long::parseLong).min();
  }

  /** Empty unless swarmd is completely installed. */
  String version() {
    return found.text("version");
  }

  /** Also if its installation was interrupted. */
  boolean hasDebianPackage() {
    return found.has("deb");
  }

  /** Whether tasks outlive a restart of swarmd. */
  boolean hasLiveRestore() {
    return found.has("live-restore");
  }

  /** Changes with each reboot. */
  String boot() {
    return found.text("boot");
  }

  /** Whether a recent {@code node reboot} has rebooted it, and did not finish. Later there may be a new reason. */
  boolean wasRebooted() {
    return hasRecentNote(RestartNote.Kind.REBOOT)
        && note(RestartNote.Kind.REBOOT).filter(note -> !note.subject().equals(boot())).isPresent();
  }

  Optional<RestartNote> note(RestartNote.Kind kind) {
    List<String> lines = found.all("unfinished-" + kind.word());
    return lines.isEmpty() ? Optional.empty() : Optional.of(RestartNote.parse(lines));
  }

  /** Whether it was written within the last hour. */
  boolean hasRecentNote(RestartNote.Kind kind) {
    return found.all("recent-note").contains(kind.word());
  }

  /** The task counts that an unfinished command waited for. */
  Map<String, Long> notedServices(RestartNote.Kind kind) {
    return note(kind).map(RestartNote::services).orElse(Map.of());
  }

  /** As in {@code docker info}, or "unknown" without an answer; empty if the service does not run. */
  String state() {
    return found.text("state");
  }

  boolean hasSnapDocker() {
    return found.has("snap-docker");
  }

  boolean isInDockerSwarm() {
    return found.has("docker-swarm");
  }

  /** Whether swarmd runs outside its service, or would enter a swarm by its own flags. */
  boolean hasCustomStart() {
    return found.has("custom-start");
  }

  /** Includes a node that has no certificate yet. */
  boolean isInSwarm() {
    return membership.isPresent() || !Set.of("", "inactive", "unknown").contains(state());
  }

  boolean isIn(String swarmId) {
    return membership.filter(member -> member.swarmId().equals(swarmId)).isPresent();
  }

  boolean sharesSwarmWith(MachineFacts other) {
    return membership.filter(member -> other.isIn(member.swarmId())).isPresent();
  }

  boolean isActiveManager() {
    return state().equals("active") && membership.filter(Membership::isManager).isPresent();
  }

  String nodeId() {
    return membership.map(Membership::nodeId).orElse("");
  }

  /** Whether such a command began this node's swarm, and did not finish. */
  boolean isUnfinishedFounder(Founding founding) {
    return membership.isPresent()
        && List.of(founding.word(), founding.word() + " " + nodeId()).contains(found.text("unfinished"));
  }

  /** Whether such a command was cut off before it learned the id of its first node. */
  boolean hasUnfinishedInit(Founding founding) {
    return membership.isPresent() && found.text("unfinished").equals(founding.word());
  }

  boolean hasUnfinishedJoin(String swarmId) {
    return found.text("unfinished").equals("join " + swarmId) && (membership.isEmpty() || isIn(swarmId));
  }
}
