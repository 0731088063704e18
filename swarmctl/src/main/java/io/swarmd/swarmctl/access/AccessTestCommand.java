package io.swarmd.swarmctl.access;

import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestDeploymentResponse;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.User;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandExit;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.stack.StackCommands;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The command {@code access test} (docs/reference/teams/policy.md, 1.7). */
final class AccessTestCommand {

  private static final Flag USER = Flag.text("--as", "test as this user, or token:NAME (admins only)");
  private static final Flag GROUPS = Flag.list("--group", "groups of that user: ou:UNIT, group:GROUP or oidc:GROUP");
  private static final String TOKEN = "token:";

  private AccessTestCommand() {}

  static Command command() {
    return Command.of("test", "Check a deploy against the policy without applying it; exits with 1 if denied", "<stack>",
        ArgumentRule.one("stack missing", "test command takes exactly 1 argument"),
        Flag.together(List.of(USER, GROUPS), StackCommands.fileFlags()), AccessTestCommand::run);
  }

  private static void run(Invocation in) {
    Optional<User> user = user(in);
    TestDeploymentRequest.Builder request = StackCommands.specs(in).toBuilder();
    user.ifPresent(request::setUser);
    TestDeploymentResponse answer = in.access().testDeployment(request.build());
    if (!answer.getRefusal().isEmpty()) {
      in.out().println("refused  " + answer.getRefusal());
    }
    answer.getObjectsList().forEach(object -> in.out().println(line(object)));
    if (!answer.getRefusal().isEmpty() || answer.getObjectsList().stream().anyMatch(object -> !object.getRefusal().isEmpty())) {
      in.out().flush();
      throw new CommandExit(1);
    }
  }

  private static String line(TestedObject object) {
    String call = object.getAction().name().toLowerCase(Locale.ROOT) + " " + object.getKind() + " " + object.getName();
    return object.getRefusal().isEmpty() ? "ok       " + call : "refused  " + call + ": " + object.getRefusal();
  }

  private static Optional<User> user(Invocation in) {
    List<String> groups = in.list(GROUPS.name());
    if (!in.given(USER.name())) {
      if (!groups.isEmpty()) {
        throw new UsageException(GROUPS.name() + " needs " + USER.name());
      }
      return Optional.empty();
    }
    for (String group : groups) {
      if (!group.matches("(ou|group|oidc):.+")) {
        throw GROUPS.refusal(group, "must begin with ou:, group: or oidc:");
      }
    }
    String name = in.text(USER.name());
    if (!name.matches("(" + TOKEN + ")?[^:]+")) {
      throw USER.refusal(name, "must be the name of a user, or token:NAME; give groups by " + GROUPS.name());
    }
    return Optional.of(name.startsWith(TOKEN)
        ? User.newBuilder().setWay(User.Way.TOKEN).setName(name.substring(TOKEN.length())).build()
        : User.newBuilder().setWay(User.Way.CERTIFICATE).setName(name).addAllGroups(groups).build());
  }
}
