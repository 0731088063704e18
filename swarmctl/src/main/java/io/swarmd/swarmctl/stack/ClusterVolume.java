package io.swarmd.swarmctl.stack;

import io.swarmd.api.Topology;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Volume;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.ClosestWord;
import io.swarmd.swarmctl.text.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cluster volume in a Compose file: its attribute {@code x-cluster-spec} corresponds to the flags of {@code docker volume
 * create}.
 *
 * @param problems collects errors in the attribute
 */
record ClusterVolume(Project project, String key, Volume volume, List<Problem> problems) {

  private static final String ATTRIBUTE = "x-cluster-spec";

  static boolean is(Volume volume) {
    return volume.extensions().containsKey(ATTRIBUTE) && !volume.external();
  }

  VolumeSpec spec() {
    VolumeSpec.Builder spec = VolumeSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(volume.name()).putAllLabels(volume.labels()).putLabels(Stack.LABEL, project.name());
    volume.driver().ifPresentOrElse(driver -> spec.getDriverBuilder().setName(driver).putAllOptions(volume.driverOpts()),
        () -> reject(List.of(), "needs a CSI plugin: add driver: NAME below " + key));
    Part whole = new Part(List.of(), volume.extensions().get(ATTRIBUTE));
    whole.knows("group", "access_mode", "accessibility_requirements", "capacity_range", "secrets", "availability");
    spec.setGroup(whole.text("group").orElse("")).setAccessMode(access(whole.part("access_mode")));
    spec.setAvailability(whole.word("availability", Map.of("active", VolumeAvailability.ACTIVE, "pause", VolumeAvailability.PAUSE,
        "drain", VolumeAvailability.DRAIN)).orElse(VolumeAvailability.ACTIVE));
    Part range = whole.part("capacity_range").knows("required_bytes", "limit_bytes");
    spec.getCapacityRangeBuilder().setRequiredBytes(range.bytes("required_bytes")).setLimitBytes(range.bytes("limit_bytes"));
    for (Part secret : whole.parts("secrets")) {
      secret.knows("key", "secret");
      String name = secret.text("secret").orElse("");
      spec.addSecretsBuilder().setKey(secret.text("key").orElse(""))
          .setSecret(project.secrets().containsKey(name) ? project.secrets().get(name).name() : name);
    }
    Part places = whole.part("accessibility_requirements").knows("requisite", "preferred");
    if (places.isGiven()) {
      spec.getAccessibilityRequirementsBuilder().addAllRequisite(places.places("requisite"))
          .addAllPreferred(places.places("preferred"));
    }
    return spec.build();
  }

  private static VolumeAccessMode access(Part given) {
    given.knows("scope", "sharing", "mount_volume", "block_volume");
    VolumeAccessMode.Builder access = VolumeAccessMode.newBuilder()
        .setScope(given.word("scope", Map.of("single", Scope.SINGLE_NODE, "multi", Scope.MULTI_NODE)).orElse(Scope.SINGLE_NODE))
        .setSharing(given.word("sharing", Map.of("none", Sharing.NONE, "readonly", Sharing.READ_ONLY, "onewriter",
            Sharing.ONE_WRITER, "all", Sharing.ALL)).orElse(Sharing.NONE));
    if (given.has("block_volume")) {
      return access.setBlock(VolumeAccessMode.BlockVolume.getDefaultInstance()).build();
    }
    Part mount = given.part("mount_volume").knows("fs_type", "mount_flags");
    access.getMountBuilder().setFsType(mount.text("fs_type").orElse(""))
        .addAllMountFlags(mount.items("mount_flags").map(String::valueOf).toList());
    return access.build();
  }

  private void reject(List<String> path, String text) {
    problems.add(project.problem(text,
        Stream.concat(Stream.of("volumes", key, ATTRIBUTE), path.stream()).toArray(String[]::new)));
  }

  /** An object within the attribute. Its types have not been validated yet. */
  private final class Part {

    private final List<String> path;
    private final Map<?, ?> fields;

    /** @param value null where there is none */
    Part(List<String> path, Object value) {
      this.path = path;
      this.fields = value instanceof Map<?, ?> map ? map : Map.of();
      if (value != null && !(value instanceof Map<?, ?>)) {
        reject(path, "must have attributes below it, not " + value);
      }
    }

    private List<String> childPath(String name) {
      return Stream.concat(path.stream(), Stream.of(name)).toList();
    }

    Part knows(String... names) {
      fields.keySet().stream().map(String::valueOf).filter(name -> !List.of(names).contains(name)).forEach(name ->
          reject(childPath(name), "is unknown: " + ClosestWord.to(name, List.of(names))
              .map(close -> "did you mean " + close + "?")
              .orElse("valid keys are " + String.join(", ", names))));
      return this;
    }

    boolean isGiven() {
      return !fields.isEmpty();
    }

    boolean has(String name) {
      return fields.containsKey(name);
    }

    Optional<String> text(String name) {
      return Optional.ofNullable(fields.get(name)).map(String::valueOf);
    }

    <T> Optional<T> word(String name, Map<String, T> meanings) {
      Optional<String> word = text(name);
      word.filter(given -> !meanings.containsKey(given)).ifPresent(given -> reject(childPath(name),
          "is " + given + ": write " + String.join(", ", meanings.keySet().stream().sorted().toList())));
      return word.map(meanings::get);
    }

    long bytes(String name) {
      return text(name).map(size -> Sizes.parseBytes(size).orElseGet(() -> {
        reject(childPath(name), "is " + size + ": use a size such as 1G or 500M");
        return 0L;
      })).orElse(0L);
    }

    Part part(String name) {
      return new Part(childPath(name), fields.get(name));
    }

    Stream<?> items(String name) {
      if (fields.get(name) != null && !(fields.get(name) instanceof List<?>)) {
        reject(childPath(name), "must be a list");
      }
      return fields.get(name) instanceof List<?> list ? list.stream() : Stream.empty();
    }

    List<Part> parts(String name) {
      List<Part> parts = new ArrayList<>();
      items(name).forEach(item -> parts.add(new Part(
          Stream.concat(childPath(name).stream(), Stream.of(Integer.toString(parts.size()))).toList(), item)));
      return parts;
    }

    List<Topology> places(String name) {
      return parts(name).stream().map(place -> {
        Topology.Builder segments = Topology.newBuilder();
        place.knows("segments").part("segments").fields.forEach((key, value) ->
            segments.putSegments(String.valueOf(key), String.valueOf(value)));
        return segments.build();
      }).toList();
    }
  }
}
