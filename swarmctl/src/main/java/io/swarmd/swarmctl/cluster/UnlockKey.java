package io.swarmd.swarmctl.cluster;

import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.KeyRotation;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.lookup.ClusterLookup;
import java.util.Base64;
import java.util.List;

/** The key that managers need to start when autolock is enabled (control sheet, 18.5). */
public final class UnlockKey {

  private static final Flag ROTATE = Flag.toggle("--rotate", "rotate the key first");
  private static final Flag QUIET = Flag.toggle(Output.QUIET.name(), "-q", "show the key only");

  private UnlockKey() {}

  /** SwarmKit requires the cluster's name as argument. Here it is optional and ignored, as there is only one cluster. */
  static Command command() {
    return Command.of("unlock-key", "Get the unlock key of the managers", "[cluster name]",
        ArgumentRule.most(1, "unlock-key command takes exactly 1 argument"), List.of(ROTATE, QUIET), UnlockKey::show);
  }

  private static void show(Invocation in) {
    if (in.on(ROTATE.name())) {
      ClusterLookup.rotate(in, KeyRotation.newBuilder().setManagerUnlockKey(true));
    }
    if (in.on(QUIET.name())) {
      String key = key(in);
      if (key.isEmpty()) {
        throw new CommandException("there is no unlock key: managers are not locked, see 'cluster update --autolock'");
      }
      in.out().println(key);
    } else {
      print(in);
    }
  }

  static void print(Invocation in) {
    String key = key(in);
    in.out().println(key.isEmpty() ? "Managers not auto-locked" : "Managers auto-locked.  Unlock key: " + key);
  }

  /** Empty when autolock is disabled. */
  public static String key(Invocation in) {
    byte[] key = in.authority().getUnlockKey(GetUnlockKeyRequest.getDefaultInstance()).getUnlockKey().toByteArray();
    return key.length == 0 ? "" : "SWMKEY-1-" + Base64.getEncoder().withoutPadding().encodeToString(key);
  }
}
