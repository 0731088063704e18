package io.swarmd.agent.docker.data;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.isolated.IsolatedSpec;
import io.swarmd.agent.docker.isolated.IsolatedStack;
import io.swarmd.api.v1.RestoreTestCall;
import io.swarmd.api.v1.RestoreTestCall.Independence;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.ServingResult;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Starts copies of a stack's containers together on restored files, and decides which failures the files have caused. Blocks.
 *
 * @param restored the files of each part, in the layout of a volume
 * @param hasTodaysServices whether the containers are of the version that has written the files
 */
record StackTrial(DataSources sources, VolumeStepCall call, Map<VolumeStepCall, Path> restored, boolean hasTodaysServices,
    Cancellation cancellation) {

  /** Directories that hold the sockets of the Engine and of swarmd, which a read-only mount does not protect. */
  private static final Path SOCKETS = Path.of("/run");

  /** @param writes the names of the restored data that it writes to */
  private record Copy(RestoreTestCall test, ObjectNode request, ServingResult reference, Map<String, Path> writes) {

    String service() {
      return test.getNames(0);
    }

    Stream<Path> sources(boolean onlyWritable) {
      return request.at("/HostConfig/Mounts").valueStream().filter(mount -> mount.has("Source"))
          .filter(mount -> !onlyWritable || !mount.path("ReadOnly").asBoolean())
          .map(mount -> Path.of(mount.path("Source").asText()));
    }

    boolean isDatabase() {
      return test.getIndependence() == Independence.INDEPENDENT;
    }
  }

  private Engine engine() {
    return sources.engine();
  }

  /** Returns the result of each part, by its name. */
  Map<String, RestoreTestResult> run() throws IOException {
    List<Copy> copies = copies();
    Map<Copy, TrialStart.Failure> failures = copies.stream().allMatch(copy -> copy.writes().isEmpty()) ? Map.of() : start(copies);
    List<Copy> suspects = failures.keySet().stream().filter(copy -> hasTodaysServices && !copy.writes().isEmpty()
        && !failures.get(copy).isInconclusive() && copy.test().getIndependence() != Independence.DEPENDENT).toList();
    Set<Copy> broken =
        new HashSet<>(suspects.stream().filter(copy -> copy.isDatabase() && failures.get(copy).hasCrashed()).toList());
    if (broken.size() < suspects.size()) {
      // What also fails without the files lacks something else.
      for (Path data : restored.values()) {
        empty(data);
      }
      Map<Copy, TrialStart.Failure> control = start(suspects.stream().allMatch(Copy::isDatabase) ? suspects : copies);
      suspects.stream().filter(copy -> !control.containsKey(copy)).forEach(broken::add);
    }
    Map<String, RestoreTestResult> results = new LinkedHashMap<>();
    for (VolumeStepCall part : restored.keySet()) {
      List<Copy> writers = copies.stream().filter(copy -> copy.writes().containsKey(part.getVolume())).toList();
      results.put(part.getVolume(), result(writers, failures, broken));
    }
    return results;
  }

  private RestoreTestResult result(List<Copy> writers, Map<Copy, TrialStart.Failure> failures, Set<Copy> broken) {
    if (writers.isEmpty()) {
      return RestoreTester.result(Outcome.FILES_CHECKED, "no running task that its node can copy writes to it");
    }
    Optional<Copy> failed = writers.stream().filter(failures::containsKey).max(Comparator.comparing(broken::contains));
    if (failed.isEmpty()) {
      return RestoreTester.result(Outcome.STARTED, "");
    }
    TrialStart.Failure failure = failures.get(failed.get());
    String problem = "service " + failed.get().service() + " " + failure.problem();
    String circumstance = hasTodaysServices ? "without other systems, " : "in a later version than the backup's, ";
    RestoreTestResult result =
        broken.contains(failed.get()) ? RestoreTester.result(Outcome.FAILED, "on the restored files, " + problem)
        : RestoreTester.result(Outcome.FILES_CHECKED, failure.isInconclusive() ? problem : circumstance + problem);
    return result.toBuilder().setLog(failure.log()).build();
  }

  private List<Copy> copies() throws IOException {
    Map<VolumeStepCall, DataFiles> originals = new LinkedHashMap<>();
    for (VolumeStepCall part : restored.keySet()) {
      originals.put(part, new VolumeDirectories(engine(), sources.moves().volumes()).files(part));
    }
    Map<String, String> containers = new HashMap<>();
    engine().json("/containers/json").forEach(container ->
        containers.put(container.at("/Labels/com.docker.swarm.task.id").asText(), container.path("Id").asText()));
    List<Copy> copies = new ArrayList<>();
    for (RestoreTestCall test : call.getTestsList()) {
      String container = containers.get(test.getTaskId());
      ServingResult reference =
          container == null ? ServingResult.getDefaultInstance() : TrialStart.probe(engine(), container, test);
      if (reference.getKnown()) {
        copies.add(copy(test, new IsolatedSpec(engine().json("/containers/" + container + "/json")), reference, originals));
      }
    }
    // The Engine follows links in a source at each start, and a copy could put one there.
    List<Path> writable = copies.stream().flatMap(copy -> copy.sources(true)).toList();
    return copies.stream().filter(copy -> copy.sources(false)
        .noneMatch(source -> writable.stream().anyMatch(above -> source.startsWith(above) && !source.equals(above)))).toList();
  }

  private Copy copy(RestoreTestCall test, IsolatedSpec spec, ServingResult reference, Map<VolumeStepCall, DataFiles> originals) {
    Map<String, Path> writes = new TreeMap<>();
    // Of nested directories, the inner one has the better backup.
    List<VolumeStepCall> innermostFirst = originals.keySet().stream()
        .sorted(Comparator.comparingInt(part -> -originals.get(part).path().getNameCount())).toList();
    ObjectNode request = spec.request(mount -> innermostFirst.stream().flatMap(part -> {
      Optional<Path> source = sourceIn(restored.get(part), originals.get(part), mount, spec.subpath(mount));
      if (source.isPresent() && mount.path("RW").asBoolean(true)) {
        writes.put(part.getVolume(), restored.get(part));
      }
      return source.stream();
    }).findFirst(), StackTrial::isPlainData);
    return new Copy(test, request, reference, writes);
  }

  /** Databases come first, as the others may give up without them. Returns the failures. */
  private Map<Copy, TrialStart.Failure> start(List<Copy> copies) throws IOException {
    Map<Copy, TrialStart.Failure> failures = new ConcurrentHashMap<>();
    try (IsolatedStack stack = new IsolatedStack(engine())) {
      for (boolean areDatabases : List.of(true, false)) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
          copies.stream().filter(copy -> copy.isDatabase() == areDatabases).forEach(copy -> threads.execute(() ->
              new TrialStart(engine(), copy.test(), copy.reference(), cancellation)
                  .run(stack, copy.request(), copy.writes().values())
                  .ifPresent(failure -> failures.put(copy, failure))));
        }
        cancellation.check();
      }
    }
    return failures;
  }

  /** The restored files for a mount. A link in the backup must not lead the container to other files. */
  private static Optional<Path> sourceIn(Path data, DataFiles files, JsonNode mount, String subpath) {
    Path source = Path.of(mount.path("Source").asText());
    boolean isVolume = mount.path("Name").asText().equals(files.name());
    if (!isVolume && !source.startsWith(files.path())) {
      return Optional.empty();
    }
    Path root = Files.exists(data.resolve(DataFiles.SINGLE_FILE)) ? data.resolve(DataFiles.SINGLE_FILE) : data;
    Path restored = isVolume ? root.resolve(subpath) : root.resolve(files.path().relativize(source));
    try {
      return Optional.of(restored.toRealPath()).filter(data.toRealPath().resolve(data.relativize(restored))::equals);
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  private static boolean isPlainData(Path source) {
    try {
      return Files.isRegularFile(source) || (Files.isDirectory(source) && !SOCKETS.startsWith(source.toRealPath()));
    } catch (IOException gone) {
      return false;
    }
  }

  /** Keeps the owner and the mode, as a new volume has those of its image. */
  private static void empty(Path data) throws IOException {
    for (Path entry : Directories.children(data)) {
      if (entry.endsWith(DataFiles.SINGLE_FILE)) {
        Files.newOutputStream(entry, StandardOpenOption.TRUNCATE_EXISTING, NOFOLLOW_LINKS).close();
      } else {
        Directories.deleteTree(entry);
      }
    }
  }
}
