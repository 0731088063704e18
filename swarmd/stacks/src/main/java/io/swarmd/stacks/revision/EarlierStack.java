package io.swarmd.stacks.revision;

import io.swarmd.api.ServiceSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * An earlier revision, as far as it is safe to return to. Jobs and upgraded databases stay as they are. Pure.
 *
 * @param specs what the other services should be, by name
 * @param untouched the names of current services that stay
 * @param notes name the databases among them
 */
public record EarlierStack(Map<String, ServiceSpec> specs, Set<String> untouched, List<String> notes) {

  /** @param works takes the name of a current service, and says whether its version has been seen to run */
  public static EarlierStack of(Map<String, ServiceSpec> earlier, Map<String, ServiceSpec> current, Predicate<String> works) {
    Map<String, ServiceSpec> specs = new LinkedHashMap<>(earlier);
    specs.values().removeIf(Specs::isJob);
    Set<String> untouched = new TreeSet<>();
    List<String> notes = new ArrayList<>();
    current.forEach((name, spec) -> {
      // A service may have been renamed. Two that are in both revisions only share a volume.
      Predicate<ServiceSpec> isPredecessor = old -> Specs.name(old).equals(name)
          || (!earlier.containsKey(name) && !current.containsKey(Specs.name(old)));
      if (Specs.isJob(spec)) {
        untouched.add(name);
      } else if (specs.values().removeIf(isPredecessor.and(old -> Specs.downgradesDatabase(spec, old, works.test(name))))) {
        untouched.add(name);
        notes.add("service " + name + " keeps its new image, which may have converted its database: if the old image can read "
            + "the files, deploy it again");
      }
    });
    return new EarlierStack(specs, untouched, notes);
  }
}
