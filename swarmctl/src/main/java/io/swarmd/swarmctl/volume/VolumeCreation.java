package io.swarmd.swarmctl.volume;

import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.Topology;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumeSpec;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.text.CommaSeparated;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.label.NewLabels;
import io.swarmd.swarmctl.text.Sizes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Creates a cluster volume, with the flags of docker. */
final class VolumeCreation {

  private static final Flag DRIVER = Flag.text("--driver", "volume driver (a CSI plugin)").shorthand("-d");
  private static final Flag OPTIONS = Flag.list("--opt", "options for the driver (key=value)").shorthand("-o");
  private static final Flag TYPE =
      Flag.text("--type", "mount", "access type: mount (a directory) or block (a device)").oneOf("mount", "block");
  private static final Flag SCOPE =
      Flag.text("--scope", "single", "nodes that may use it at a time: single or multi").oneOf("single", "multi");
  private static final Flag SHARING = Flag.text("--sharing", "none",
      "tasks that may use it at a time: none (one), readonly (many, to read), onewriter (many, one of which writes) or all")
      .oneOf("none", "readonly", "onewriter", "all");
  private static final Flag GROUP = Flag.text("--group", "volume group; its volumes are interchangeable in mounts");
  private static final Flag MIN_SIZE = Flag.text("--required-bytes", "minimum size, such as 1G");
  private static final Flag MAX_SIZE = Flag.text("--limit-bytes", "maximum size, such as 2G");
  private static final Flag REQUIRED = Flag.text("--topology-required",
      "topology from which the volume must be accessible (zone=a,rack=1); repeat for alternatives");
  private static final Flag PREFERRED =
      Flag.text("--topology-preferred", "preferred topology; may be repeated, most preferred first");
  private static final Flag SECRET = Flag.list("--secret", "secrets for the driver (key=SECRET), by name or ID");

  private VolumeCreation() {}

  static Command command() {
    String rule = "create command takes a unique volume name as an argument";
    return Command.of("create", "Create a volume", "<volume name>", ArgumentRule.one(rule, rule),
        List.of(DRIVER, OPTIONS, TYPE, SCOPE, SHARING, VolumeCommands.availability("active"), GROUP, MIN_SIZE, MAX_SIZE, REQUIRED,
            PREFERRED, SECRET, NewLabels.FLAG), VolumeCreation::create);
  }

  private static void create(Invocation in) {
    if (in.text(DRIVER.name()).isEmpty()) {
      throw new UsageException("--driver is required: the CSI plugin that creates the volume");
    }
    VolumeSpec.Builder spec = VolumeSpec.newBuilder().setGroup(in.text(GROUP.name())).setAccessMode(access(in))
        .setAvailability(VolumeCommands.availability(in));
    spec.getAnnotationsBuilder().setName(in.argument()).putAllLabels(NewLabels.of(in, Target.VOLUME));
    spec.getDriverBuilder().setName(in.text(DRIVER.name())).putAllOptions(pairs(OPTIONS, in.list(OPTIONS.name())));
    spec.getCapacityRangeBuilder().setRequiredBytes(bytes(in, MIN_SIZE)).setLimitBytes(bytes(in, MAX_SIZE));
    pairs(SECRET, in.list(SECRET.name())).forEach((key, secret) -> spec.addSecretsBuilder().setKey(key).setSecret(secret));
    if (in.given(REQUIRED.name()) || in.given(PREFERRED.name())) {
      spec.getAccessibilityRequirementsBuilder().addAllRequisite(topologies(in, REQUIRED))
          .addAllPreferred(topologies(in, PREFERRED));
    }
    in.out().println(
        in.control().createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build()).getVolume().getId());
  }

  private static VolumeAccessMode access(Invocation in) {
    VolumeAccessMode.Builder access = VolumeAccessMode.newBuilder()
        .setScope(choice(in, SCOPE).equals("multi") ? Scope.MULTI_NODE : Scope.SINGLE_NODE)
        .setSharing(switch (choice(in, SHARING)) {
          case "readonly" -> Sharing.READ_ONLY;
          case "onewriter" -> Sharing.ONE_WRITER;
          case "all" -> Sharing.ALL;
          default -> Sharing.NONE;
        });
    return choice(in, TYPE).equals("block") ? access.setBlock(VolumeAccessMode.BlockVolume.getDefaultInstance()).build()
        : access.setMount(VolumeAccessMode.MountVolume.getDefaultInstance()).build();
  }

  /** Returns the value of a flag, or its default. */
  private static String choice(Invocation in, Flag flag) {
    String word = in.given(flag.name()) ? in.text(flag.name()) : flag.shownDefault();
    if (!flag.values().contains(word)) {
      throw flag.refusal(word, "must be " + String.join(", ", flag.values().subList(0, flag.values().size() - 1)) + " or "
          + flag.values().getLast());
    }
    return word;
  }

  private static long bytes(Invocation in, Flag flag) {
    String size = in.text(flag.name());
    return size.isEmpty() ? 0 : Sizes.parseBytes(size).orElseThrow(() -> flag.refusal(size, "must be a size such as 1G or 500M"));
  }

  private static List<Topology> topologies(Invocation in, Flag flag) {
    return in.each(flag.name()).stream()
        .map(place -> Topology.newBuilder().putAllSegments(pairs(flag, CommaSeparated.parse(place))).build()).toList();
  }

  private static Map<String, String> pairs(Flag flag, List<String> texts) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String text : texts) {
      String[] parts = text.split("=", 2);
      if (parts.length < 2 || parts[0].isEmpty()) {
        throw flag.refusal(text, "must be key=value");
      }
      pairs.put(parts[0], parts[1]);
    }
    return pairs;
  }
}
