package io.swarmd.swarmctl.access;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.AccessToken;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.ApplyPolicyResponse;
import io.swarmd.api.v1.GetPolicyRequest;
import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.RevokeLoginsRequest;
import io.swarmd.api.v1.RevokeLoginsResponse;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.PolicyRules;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.text.PastedText;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The commands for the access policy (docs/reference/teams/policy.md, 1.3). */
public final class AccessCommands {

  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
  private static final int TOKEN_BYTES = 32;

  /** Leaves room for comments, and for files in UTF-32. */
  private static final int MAX_FILE_BYTES = 8 * PolicyRules.MAX_BYTES;

  private AccessCommands() {}

  public static Group group() {
    return Group.of("access", "Manage the access policy and teams", () -> List.of(
        Command.of("apply", "Replace the policy from a file; - reads standard input", "<file>",
            ArgumentRule.one("file missing", "apply command takes exactly 1 argument"), List.of(), AccessCommands::apply),
        Command.of("show", "Print the policy as a file for apply", "", ArgumentRule.none("show command takes no arguments"),
            List.of(), AccessCommands::show),
        Command.of("revoke", "End all logins of a user at once", "<user>",
            ArgumentRule.one("user missing", "revoke command takes exactly 1 argument"), List.of(), AccessCommands::revoke),
        AccessTestCommand.command(),
        Command.of("token", "Create an access token and print its policy entry", "<name>",
            ArgumentRule.one("name missing", "token command takes exactly 1 argument"), List.of(), AccessCommands::token),
        Command.of("whoami", "Show your name, roles and teams", "", ArgumentRule.none("whoami command takes no arguments"),
            List.of(), AccessCommands::whoami),
        Command.of("off", "Remove the policy", "", ArgumentRule.none("off command takes no arguments"), List.of(FORCE),
            AccessCommands::off)));
  }

  private static void apply(Invocation in) {
    String file = in.argument().equals("-") ? "standard input" : in.argument();
    AccessPolicy policy = PolicyFile.read(content(in, file), file);
    ApplyPolicyResponse response = in.access().applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(policy).build());
    in.warn(response.getWarningsList());
    int teams = policy.getTeamsCount();
    in.out().println("The policy is in force, with " + teams + (teams == 1 ? " team" : " teams")
        + (response.getUnconfirmedManagersCount() == 0 ? ""
            : "; not confirmed by " + String.join(", ", response.getUnconfirmedManagersList())));
  }

  private static byte[] content(Invocation in, String file) {
    try (InputStream stream = in.argument().equals("-") ? in.input() : Files.newInputStream(Path.of(file))) {
      byte[] content = stream.readNBytes(MAX_FILE_BYTES + 1);
      if (content.length > MAX_FILE_BYTES) {
        throw new CommandException(file + " has more than " + MAX_FILE_BYTES + " bytes, which is too much for a policy");
      }
      return content;
    } catch (IOException unreadable) {
      throw new CommandException("cannot read " + file + ": " + switch (unreadable) {
        case NoSuchFileException _ -> "no such file";
        case AccessDeniedException _ -> "permission denied";
        default -> unreadable.getMessage();
      });
    }
  }

  private static void show(Invocation in) {
    GetPolicyResponse stored = in.access().getPolicy(GetPolicyRequest.newBuilder().setWithUses(true).build());
    if (!stored.hasPolicy()) {
      throw new CommandException("there is no policy: anyone who can reach a manager has full access");
    }
    in.warn(stored.getWarningsList());
    PolicyText.of(stored.getPolicy()).forEach(in.out()::println);
    QuotaUsageTable.of(stored).forEach(in.out()::println);
  }

  private static void off(Invocation in) {
    if (!in.access().getPolicy(GetPolicyRequest.getDefaultInstance()).hasPolicy()) {
      in.out().println("There is no policy");
      return;
    }
    in.confirm(FORCE, "This removes the policy: anyone who can reach a manager will have full access, including team members.",
        "the policy was not removed");
    in.warn(in.access().removePolicy(RemovePolicyRequest.getDefaultInstance()).getWarningsList());
    in.out().println("The policy was removed");
  }

  private static void revoke(Invocation in) {
    String user = PastedText.trimmed(in.argument());
    RevokeLoginsResponse response = in.access().revokeLogins(RevokeLoginsRequest.newBuilder().setUser(user).build());
    in.warn(response.getWarningsList());
    if (response.getRenewedLogins() == 0) {
      // Managers keep no record of logins without a refresh token, so they cannot tell this user from a mistyped name.
      in.warn(List.of("no login of " + user + " was being renewed: check that 'swarmctl audit' spells the name like that"));
      in.out().println("If there were logins with exactly the name " + user + ", they have ended.");
    } else {
      in.out().println("All logins of " + user + " have ended.");
    }
    in.out().println("To prevent new ones, remove the user at the provider.");
  }

  /** Contacts no manager. Only the token goes to standard output, so that a script can capture it. */
  private static void token(Invocation in) {
    if (!PolicyRules.isName(in.argument())) {
      throw new UsageException("a token name must have at most 63 letters, digits, - _ or ., and begin with a letter or digit");
    }
    byte[] random = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(random);
    String token = "swarmd-" + HexFormat.of().formatHex(random);
    in.out().println(token);
    in.out().flush();
    in.err().println("Keep this token: it is not shown again. Name \"token:" + in.argument()
        + "\" in a role or a team, add these lines to the file, and apply it:");
    in.err().println("tokens:");
    in.err().println(PolicyText.line(AccessToken.newBuilder().setName(in.argument()).setSha256(Sha256.hex(token)).build()));
  }

  private static void whoami(Invocation in) {
    GetRightsResponse rights = in.access().getRights(GetRightsRequest.getDefaultInstance());
    in.out().println("user: " + (rights.hasUser() ? describe(rights.getUser()) : "the owner of the control socket"));
    if (rights.getUser().getGroupsCount() > 0) {
      in.out().println("groups: " + String.join(", ", rights.getUser().getGroupsList()));
    }
    List<String> roles = new ArrayList<>();
    if (rights.getAdmin()) {
      roles.add(rights.getPolicyInForce() ? "admin" : "admin, as there is no policy");
    }
    if (rights.getOperator()) {
      roles.add("operator");
    }
    if (rights.getViewer()) {
      roles.add("viewer");
    }
    if (rights.getTeamsCount() > 0) {
      roles.add("member");
    }
    in.out().println("roles: " + (roles.isEmpty() ? "none" : String.join(", ", roles)));
    if (rights.getTeamsCount() > 0) {
      PolicyText.of(rights.getTeamsList()).forEach(in.out()::println);
    }
  }

  private static String describe(User user) {
    return switch (user.getWay()) {
      case CERTIFICATE -> user.getName() + ", by a certificate";
      case SOCKET -> user.getName() + ", of the manager's machine";
      case OIDC -> user.getName() + ", by a login";
      case TOKEN -> "token:" + user.getName();
      case VIEWER_LISTENER -> "anybody at a socket for viewers";
      case TEAM_TASK -> "a task of team " + user.getName();
      case UNKNOWN, UNRECOGNIZED -> "unknown";
    };
  }
}
