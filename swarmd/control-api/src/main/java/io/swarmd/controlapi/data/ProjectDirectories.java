package io.swarmd.controlapi.data;

import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.model.data.Home;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.data.Homes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stores which directory of a project each home is, so that a deploy from any other place finds it.
 *
 * @param paths the relative paths, by the names of the homes
 */
public record ProjectDirectories(String stack, Map<String, String> paths, Transaction tx) {

  public static ProjectDirectories of(DeployStackRequest request, Transaction tx) {
    String stack = request.getApply().getStack();
    Map<String, String> paths = new TreeMap<>();
    request.getDataDirectoriesMap().forEach((source, relative) -> paths.put(stack + ":" + source, relative));
    return new ProjectDirectories(stack, paths, tx);
  }

  /** A client names another source only if the user has moved the directory on its node. Returns the former homes. */
  public List<Home> releaseMoved() {
    List<Home> moved = paths.isEmpty() ? List.of() : tx.byIdPrefix(Table.RESOURCE, Home.KIND + "." + stack + ":").stream()
        .flatMap(resource -> Home.of(resource).stream())
        .filter(home -> paths.containsValue(home.projectPath()) && !paths.containsKey(home.name())).toList();
    moved.forEach(home -> tx.delete(Table.RESOURCE, home.id()));
    return moved;
  }

  /** Returns the homes that there are. */
  public List<Home> label() {
    List<Home> homes = paths.keySet().stream().flatMap(name -> Homes.named(name, tx).stream()).toList();
    homes.stream().filter(home -> !home.projectPath().equals(paths.get(home.name())))
        .forEach(home -> HomeRecords.put(tx, home.withProjectPath(paths.get(home.name()))));
    return homes;
  }
}
