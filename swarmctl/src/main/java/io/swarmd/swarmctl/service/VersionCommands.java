package io.swarmd.swarmctl.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.google.protobuf.util.Values;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.GetConfigRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.history.ShownVersion;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.lookup.Resources;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the versions of a service, and how two of them differ. */
public final class VersionCommands {

  private record Row(ShownVersion shown, ServiceVersion version) {}

  private static final Listing<Row> VERSIONS = Listing.<Row>of(
      2, row -> Long.toUnsignedString(row.shown.number()), row -> Output.json(row.version))
      .column("Version", row -> Long.toUnsignedString(row.shown.number()))
      .age("Since", row -> row.shown.since())
      .column("Changes", row -> row.shown.changes())
      .column("Update", row -> row.shown.update());

  private static final Listing<SpecDifference> DIFFERENCES = Listing.<SpecDifference>of(2, SpecDifference::field,
      one -> Output.json(Struct.newBuilder().putFields("field", Values.of(one.field()))
          .putFields("before", Values.of(one.before())).putFields("after", Values.of(one.after())).build()))
      .column("Field", SpecDifference::field)
      .column("Before", SpecDifference::before)
      .column("After", SpecDifference::after);

  private VersionCommands() {}

  static Command history() {
    return Command.of("history", "Show the versions of a service and their update results", "<service ID>",
        ArgumentRule.one("service ID missing", "history command takes exactly 1 argument"), VERSIONS.flags(),
        in -> VERSIONS.show(in, () -> rows(in)));
  }

  static Command diff() {
    return Command.of("diff", "Show how two versions of a service differ", "<service ID> [<version> [<version>]]",
        ArgumentRule.some("service ID missing"), DIFFERENCES.flags(), in -> DIFFERENCES.show(in, () -> differences(in)));
  }

  private static List<Row> rows(Invocation in) {
    List<ServiceVersion> versions = versions(in);
    List<ShownVersion> shown = ShownVersion.of(versions, new Names(in)::network);
    return shown.stream().map(one -> new Row(one, versions.get(shown.indexOf(one)))).toList();
  }

  private static List<SpecDifference> differences(Invocation in) {
    List<String> typed = in.arguments().subList(1, in.arguments().size());
    if (typed.size() > 2) {
      throw new UsageException("diff command takes a service and at most 2 versions");
    }
    List<ServiceVersion> versions = versions(in);
    if (typed.isEmpty() && versions.size() == 1) {
      throw new CommandException("service " + in.arguments().getFirst() + " has one version only");
    }
    ServiceVersion before = typed.isEmpty() ? versions.get(versions.size() - 2) : find(versions, typed.getFirst());
    ServiceVersion after = typed.size() < 2 ? versions.getLast() : find(versions, typed.getLast());
    return differences(in, before.getSpec(), after.getSpec());
  }

  public static List<SpecDifference> differences(Invocation in, ServiceSpec before, ServiceSpec after) {
    return SpecDifference.between(before, after, new Names(in)::network).stream()
        .flatMap(row -> withData(in, row, before, after).stream()).toList();
  }

  /** Shows the lines that differ in place of the two ids of a config, if managers have both. */
  private static List<SpecDifference> withData(Invocation in, SpecDifference row, ServiceSpec before, ServiceSpec after) {
    Function<ServiceSpec, Optional<ConfigReference>> reference = spec -> spec.getTask().getContainer().getConfigsList().stream()
        .filter(config -> row.field().equals("config " + config.getConfigName())).findFirst();
    Optional<ConfigReference> old = reference.apply(before);
    Optional<ConfigReference> now = reference.apply(after);
    if (old.isEmpty() || now.isEmpty() || old.get().getConfigId().equals(now.get().getConfigId())) {
      return List.of(row);
    }
    List<SpecDifference> lines;
    try {
      lines = ConfigDifference.between(row.field(), data(in, old.get()), data(in, now.get()),
          PackedFiles.targets(after.getAnnotations()).contains(now.get().getFile().getName()));
    } catch (StatusRuntimeException goneOrHidden) {
      return List.of(row);
    }
    return lines.isEmpty() || !old.get().getFile().equals(now.get().getFile())
        ? Stream.concat(Stream.of(row), lines.stream()).toList() : lines;
  }

  private static ByteString data(Invocation in, ConfigReference config) {
    return in.control().getConfig(GetConfigRequest.newBuilder().setConfigId(config.getConfigId()).build()).getConfig().getSpec()
        .getData();
  }

  /** Warns of the secrets and configs whose data a rollback to this version did not bring back. */
  static void warnOfNewerData(Invocation in, ServiceSpec version, ServiceSpec reached) {
    ContainerSpec now = reached.getTask().getContainer();
    ContainerSpec then = version.getTask().getContainer();
    in.warn(Stream.concat(
        then.getSecretsList().stream().filter(secret -> !now.getSecretsList().contains(secret))
            .map(secret -> "secret " + secret.getSecretName() + " keeps its current data: older secrets are not kept"),
        then.getConfigsList().stream().filter(config -> !now.getConfigsList().contains(config))
            .map(config -> "config " + config.getConfigName()
                + " keeps its current data: the data of that version is no longer available"))
        .toList());
  }

  private static ServiceVersion find(List<ServiceVersion> versions, String number) {
    return versions.stream().filter(version -> Long.toUnsignedString(version.getNumber()).equals(number)).findFirst()
        .orElseThrow(() -> new CommandException("there is no version '" + number + "', only " + versions.stream()
            .map(version -> Long.toUnsignedString(version.getNumber())).collect(Collectors.joining(", "))));
  }

  private static List<ServiceVersion> versions(Invocation in) {
    return Resources.versions(in, Objects.service(in.control(), in.arguments().getFirst()));
  }

  /** After an unchanged deploy the previous spec is the current one. Scripts rely on such a rollback doing nothing. */
  static void warnIfUnchanged(Invocation in, Service before, Service after) {
    if (before.hasPreviousSpec() && ResolvedImages.storedSpec(before).equals(ResolvedImages.storedSpec(after))) {
      String name = before.getSpec().getAnnotations().getName();
      in.warn(List.of("service " + name + " is unchanged, because its last update changed nothing; to restore an earlier "
          + "version, see 'service history " + name + "' and use --to"));
    }
  }
}
