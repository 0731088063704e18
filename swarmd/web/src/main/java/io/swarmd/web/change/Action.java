package io.swarmd.web.change;

import io.swarmd.api.Annotations;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.dockerapi.http.Failure;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One requested change, not yet made.
 *
 * @param kind of the object, for the audit log
 * @param seen changes with the object's spec; empty where a new plan is check enough
 * @param arguments of the equivalent swarmctl command, without values of variables
 * @param apply makes the change, and returns the managers' warnings
 * @param message says what was begun
 */
record Action(String kind, Annotations object, OptionalLong seen, List<String> arguments, Supplier<ChangePlan> plan,
    Supplier<List<String>> apply, String message) {

  String command() {
    return arguments.stream().map(word -> word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", "swarmctl ", ""));
  }

  static ChangePlan refusal(String why) {
    return ChangePlan.newBuilder().setRefusal(why).build();
  }

  static Failure changedMeanwhile(String kind) {
    return new Failure(409, "The " + kind + " was changed meanwhile. Review the plan again.");
  }
}
