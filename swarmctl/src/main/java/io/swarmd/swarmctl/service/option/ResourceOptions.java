package io.swarmd.swarmctl.service.option;

import com.google.protobuf.Int64Value;
import io.swarmd.api.GenericResource;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.resource.GenericResourceText;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.text.Sizes;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Options for reservations and limits (control sheet, 18.2), with the names of SwarmKit and of docker. */
final class ResourceOptions {

  private static final Items<GenericResource> GENERIC = new Items<>("generic-resource",
      "generic resource reservations (gpu=3)", resource -> resource.getDiscreteResourceSpec().getKind(),
      given -> given.readAll(ResourceOptions::counts).stream().flatMap(List::stream).toList(),
      spec -> spec.getTask().getResources().getReservations().getGenericList(),
      (spec, generic) -> spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().clearGeneric()
          .addAllGeneric(generic));

  static final List<Option> SHARED = List.of(
      reserved(Flag.text("--memory-reservation", "memory reservation (512m)"), ResourceOptions::memory),
      reserved(Flag.text("--reserve-memory", "as --memory-reservation"),
          (given, resources) -> resources.setMemoryBytes(given.read(ResourceOptions::bytes))),
      limited(Flag.text("--memory-limit", "memory limit (512m)"), ResourceOptions::memory),
      limited(Flag.text("--limit-memory", "as --memory-limit"),
          (given, resources) -> resources.setMemoryBytes(given.read(ResourceOptions::bytes))),
      reserved(Flag.text("--cpu-reservation", "CPU reservation (0.5)"), ResourceOptions::processors),
      reserved(Flag.text("--reserve-cpu", "as --cpu-reservation"),
          (given, resources) -> resources.setNanoCpus(given.read(Sizes::parseCpus))),
      limited(Flag.text("--cpu-limit", "CPU limit (0.5)"), ResourceOptions::processors),
      limited(Flag.text("--limit-cpu", "as --cpu-limit"),
          (given, resources) -> resources.setNanoCpus(given.read(Sizes::parseCpus))),
      reserved(Flag.text("--generic-resources", "generic resource reservations (gpu=3,fpga=1)"),
          (given, resources) -> resources.clearGeneric().addAllGeneric(plain(given, ResourceOptions::counts))),
      required(Flag.text("--memory-swap", "swap limit (1g), -1 for unlimited"),
          (given, resources) -> resources.setSwapBytes(Int64Value.of(given.read(ResourceOptions::swap)))),
      required(Flag.signed("--memory-swappiness", "", "memory swappiness, 0 to 100"),
          (given, resources) -> resources.setMemorySwappiness(Int64Value.of(given.number()))));
  static final List<Option> CREATE = List.of(GENERIC.create());
  static final List<Option> UPDATE = GENERIC.update();

  private ResourceOptions() {}

  private static Option required(Flag flag, BiConsumer<OptionValue, ResourceRequirements.Builder> effect) {
    return Option.ofTask(flag, (given, task) -> effect.accept(given, task.getResourcesBuilder()));
  }

  private static Option reserved(Flag flag, BiConsumer<OptionValue, Resources.Builder> effect) {
    return required(flag, (given, resources) -> effect.accept(given, resources.getReservationsBuilder()));
  }

  private static Option limited(Flag flag, BiConsumer<OptionValue, Resources.Builder> effect) {
    return required(flag, (given, resources) -> effect.accept(given, resources.getLimitsBuilder()));
  }

  private static void memory(OptionValue given, Resources.Builder resources) {
    resources.setMemoryBytes(plain(given, ResourceOptions::bytes));
  }

  private static void processors(OptionValue given, Resources.Builder resources) {
    resources.setNanoCpus(plain(given, Sizes::parseCpus));
  }

  /** Parses a value whose error message in SwarmKit does not contain the flag. */
  private static <T> T plain(OptionValue given, Function<String, T> reader) {
    try {
      return reader.apply(given.text());
    } catch (IllegalArgumentException unreadable) {
      throw new UsageException(unreadable.getMessage());
    }
  }

  private static long bytes(String text) {
    return Sizes.parseBytes(text).orElseThrow(() -> new IllegalArgumentException("invalid size: '" + text + "'"));
  }

  private static long swap(String text) {
    return text.equals("-1") ? -1 : bytes(text);
  }

  /** Accepts only counts of generic resources, as named ones cannot be reserved. */
  private static List<GenericResource> counts(String text) {
    List<GenericResource> resources = GenericResourceText.parse(text);
    resources.stream().filter(GenericResource::hasNamedResourceSpec).findFirst().ifPresent(named -> {
      throw new IllegalArgumentException(
          "invalid argument for resource " + named.getNamedResourceSpec().getKind());
    });
    return resources;
  }
}
