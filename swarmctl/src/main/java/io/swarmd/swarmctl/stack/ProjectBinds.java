package io.swarmd.swarmctl.stack;

import io.swarmd.api.Mount;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.model.service.Stack;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what each bind mount under the project directory becomes on the nodes (docs/reference/compose-files/deploys.md, 10). No
 * rule separates settings from data, so a wrong guess must lose nothing: a writable directory stays where its first deploy has
 * put it, and its node decides which files it takes.
 */
final class ProjectBinds {

  /** To show to the user. */
  final List<Problem> warnings = new ArrayList<>();
  /** The relative path of each writable directory that stays a bind, by its path on its node. */
  final Map<String, String> dataDirectories = new LinkedHashMap<>();

  private final Project project;
  private final StoredStack stored;
  private final Predicate<Path> mayUseInPlace;
  private final List<Problem> problems;
  private final List<ProjectBind> binds;
  private final Set<Path> writable;
  private final Set<Path> databases;
  private final DeployedPaths deployed;
  private final BindSender sender;

  /** @param mayUseInPlace whether tasks can mount a local path: this machine is a node, and the user is permitted */
  ProjectBinds(Project project, StackSpecs wanted, StoredStack stored, Predicate<Path> mayUseInPlace,
      List<Problem> problems) {
    this.project = project;
    this.stored = stored;
    this.mayUseInPlace = mayUseInPlace;
    this.problems = problems;
    this.binds = ProjectBind.all(project, wanted);
    this.writable = sources(ProjectBind::writes);
    this.databases = sources(ProjectBind::hasDatabaseFiles);
    this.deployed = new DeployedPaths(project, wanted, stored, binds, mayUseInPlace);
    this.sender = new BindSender(deployed);
  }

  private Set<Path> sources(Predicate<ProjectBind> condition) {
    return binds.stream().filter(condition).map(ProjectBind::source).collect(Collectors.toSet());
  }

  /** The directories that are too large for a config. */
  Collection<DirectoryUpload> uploads() {
    return sender.uploads.values();
  }

  /** Changes the wanted services, and adds the configs and secrets that they need. */
  void translate() {
    for (ProjectBind bind : binds) {
      written(bind.source()).or(() -> writtenByInactive(bind.source()))
          .ifPresentOrElse(written -> translateData(bind, written), () -> translateReadOnly(bind));
    }
  }

  /** The outermost path containing this one that a service writes. All services that mount it must see the same files. */
  private Optional<Path> written(Path source) {
    return writable.stream().filter(source::startsWith).min(Comparator.comparing(Path::getNameCount));
  }

  /**
   * A tool in another profile may write there later. A mount of the whole project does not count, as development shells have
   * one. Services that already get an upload keep it, so that they are not moved.
   */
  private Optional<Path> writtenByInactive(Path source) {
    if (deployed.isUploaded(source)) {
      return Optional.empty();
    }
    return project.inactiveWrites().stream().filter(path -> new File(path).isAbsolute()).map(Path::of)
        .filter(path -> path.startsWith(project.directory()) && !path.equals(project.directory()))
        .flatMap(path -> source.startsWith(path) ? Stream.of(path)
            : Stream.of(source).filter(path::startsWith).filter(mayUseInPlace))
        .min(Comparator.comparing(Path::getNameCount));
  }

  private void translateReadOnly(ProjectBind bind) {
    Path source = bind.source();
    Set<Path> data = within(source, writable);
    boolean exists = !Files.notExists(source);
    Optional<Path> onNode = deployed.placeOfReader(bind, data);
    // An upload does not turn into a bind because it has grown or vanished: edits would then be served without a deploy.
    boolean mayStay = mayUseInPlace.test(source) && (data.isEmpty() ? !deployed.isUploaded(source)
        : data.stream().noneMatch(path -> deployed.isVolume(path) || deployed.isElsewhere(path)));
    if (onNode.isPresent() && (!data.isEmpty() || !exists)) {
      keepReader(bind, onNode.get(), data);
    } else if (mayStay && (!data.isEmpty() || !exists)) {
      warnIf(data.isEmpty(), bind, "mounts " + display(source) + ", which does not exist: the task gets an empty directory");
    } else if (exists) {
      NavigableSet<Path> directories = dataDirectoriesIn(source);
      sendCopy(bind, directories, mayStay);
      directories.forEach(directory -> bind.addWithin(directory).ifPresent(inner -> translateData(inner, directory)));
    } else {
      problems.add(bind.problem("mounts " + display(source) + ", which does not exist: create it, or remove the mount"));
    }
  }

  /** A copy of the directory would never show what tasks write to these. A mount of the whole project does not need that. */
  private NavigableSet<Path> dataDirectoriesIn(Path directory) {
    if (directory.equals(project.directory()) || stored.takesNoDirectories()) {
      return new TreeSet<>();
    }
    return within(directory, writable).stream().map(path -> written(path).orElseThrow())
        .filter(path -> Files.isDirectory(path) || Files.notExists(path)).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<Path> within(Path directory, Set<Path> paths) {
    return paths.stream().filter(path -> path.startsWith(directory)).collect(Collectors.toSet());
  }

  /** The data within it stays where it is, so its reader stays too, unless the user has moved the whole project. */
  private void keepReader(ProjectBind bind, Path place, Set<Path> data) {
    if (!mayUseInPlace.test(bind.source()) || !Files.exists(bind.source()) || data.stream().anyMatch(deployed::isElsewhere)) {
      bind.keepAt(place);
      sendChanges(bind, bind.source(), data);
    } else {
      sender.keepSent(bind, bind.source());
    }
  }

  /** Data stays where it is, wherever the next deploy runs. */
  private void translateData(ProjectBind bind, Path written) {
    if (deployed.isVolume(written)) {
      mountVolume(bind, written);
      sendChanges(bind, written, within(written, databases));
      return;
    }
    Optional<Path> onNode = deployed.placeOf(written);
    if (onNode.filter(place -> deployed.seemsMoved(written, place)).isPresent()) {
      problems.add(bind.problem("has its data in " + onNode.get() + ", which is missing on this node: mount its disk. If "
          + "you have moved the files to " + display(written) + ", run \"swarmctl volume home " + deployed.homeName(written)
          + " NODE\" first"));
    } else if (onNode.isPresent() || mayUseInPlace.test(bind.source())) {
      keepData(bind, written, onNode.orElse(written));
    } else if (Files.notExists(written)) {
      mountVolume(bind, written);
    } else if (Files.isDirectory(written)) {
      fillVolume(bind, written);
    } else {
      warnIf(bind.writes(), bind,
          "sends the file " + display(written) + " with the stack, so tasks cannot write it: add :ro, or mount a volume");
      sendCopy(bind, Set.of(), false);
    }
  }

  private void keepData(ProjectBind bind, Path written, Path place) {
    dataDirectories.put(ProjectBind.withSlashes(place), display(written));
    bind.keepAt(place.resolve(written.relativize(bind.source())));
    if (!bind.source().equals(written) || (!bind.writes() && writable.contains(written))) {
      return;
    }
    if (deployed.isElsewhere(written)) {
      sendChanges(bind, written, within(written, databases));
    } else {
      sender.keepSent(bind, written);
    }
  }

  private void mountVolume(ProjectBind bind, Path directory) {
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(deployed.volumeName(directory))
        .setTarget(bind.mount().getTarget()).setReadonly(bind.mount().getReadonly());
    // A bind hides what the image has there.
    mount.getVolumeOptionsBuilder().setNocopy(true).putLabels(Stack.LABEL, project.name())
        .setSubpath(ProjectBind.withSlashes(directory.relativize(bind.source())));
    bind.replaceBy(mount.build());
  }

  private void fillVolume(ProjectBind bind, Path directory) {
    if (staysOnNode(bind)) {
      return;
    }
    mountVolume(bind, directory);
    try {
      sender.sendFirstFiles(bind, directory);
    } catch (UnsendableException unsent) {
      reject(bind, directory, unsent);
    }
  }

  /** Without the files, nobody can tell whether the user has changed one, so the deploy must not succeed. */
  private void sendChanges(ProjectBind bind, Path path, Set<Path> omitted) {
    try {
      sender.sendChanges(bind, path, omitted);
    } catch (UnsendableException unsent) {
      String advice = path.equals(project.directory()) ? "mount only the directories that it needs"
          : "to leave the node's files as they are, deploy from a checkout without it";
      problems.add(bind.problem("cannot send changes to " + display(path) + ": it " + unsent.getMessage() + "; " + advice));
    }
  }

  private void sendCopy(ProjectBind bind, Set<Path> mountPoints, boolean mayStay) {
    if (!SentFile.isPlain(bind.source()) && staysOnNode(bind)) {
      return;
    }
    try {
      sender.sendCopy(bind, mountPoints);
    } catch (UnsendableException unsent) {
      if (mayStay && unsent.reason == UnsendableException.Cause.NOT_PLAIN_FILES) {
        warnings.add(bind.problem("mounts " + display(bind.source()) + " from this node, and does not upload it: it "
            + unsent.getMessage()));
      } else {
        reject(bind, bind.source(), unsent);
      }
    }
  }

  /** Warns if the directory has to be mounted from the node. */
  private boolean staysOnNode(ProjectBind bind) {
    warnIf(stored.takesNoDirectories(), bind, "mounts " + bind.source()
        + " from the node that runs the task, and does not upload it: no node has both swarmd and a Docker Engine");
    return stored.takesNoDirectories();
  }

  private void reject(ProjectBind bind, Path source, UnsendableException unsent) {
    String advice = switch (unsent.reason) {
      case LINK_OUT -> "put a copy in its place";
      case HAS_SECRET -> "move private files out of it";
      case TOO_LARGE, NOT_PLAIN_FILES -> "put it into the image, or mount a volume";
    };
    problems.add(bind.problem("cannot send " + display(source) + " with the stack: it " + unsent.getMessage() + "; " + advice));
  }

  private String display(Path path) {
    return ProjectBind.displayPath(project, path);
  }

  private void warnIf(boolean applies, ProjectBind bind, String text) {
    if (applies) {
      warnings.add(bind.problem(text));
    }
  }
}
