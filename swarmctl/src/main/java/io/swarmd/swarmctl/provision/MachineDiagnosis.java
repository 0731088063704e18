package io.swarmd.swarmctl.provision;

import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.DockerHost;
import io.swarmd.swarmctl.connection.KnownSwarm;
import io.swarmd.swarmctl.connection.SshTarget;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;

/** What a machine says about its daemon, as unfiltered lines. */
public record MachineDiagnosis(List<String> versions, List<String> log, List<String> check) {

  /** The machines on the command line, or else those of the context. */
  public static List<SshTarget> targets(Invocation in) {
    if (!in.arguments().isEmpty()) {
      return ProvisionCommands.targets(in.arguments());
    }
    Stream<String> known =
        SwarmContext.inUse(in).stream().flatMap(context -> context.known().members().stream()).map(KnownSwarm.Member::address);
    return Stream.concat(known, in.dockerHost().filter(DockerHost::isSsh).map(DockerHost::address).stream())
        .map(DockerHost::sshTarget).distinct().toList();
  }

  /** Takes no lock, so it also works while an upgrade hangs. */
  public static MachineDiagnosis of(Invocation in, SshTarget target) {
    try (RemoteShell shell = RemoteShell.open(target, in.variable("PATH").orElse(""), _ -> { })) {
      Replies replies = shell.exchange(RemoteShell.script("login.sh") + RemoteShell.script("session.sh")
          + RemoteShell.script("diagnose.sh"), InputStream.nullInputStream());
      return new MachineDiagnosis(replies.all("version"), replies.all("log"), replies.all("check"));
    }
  }
}
