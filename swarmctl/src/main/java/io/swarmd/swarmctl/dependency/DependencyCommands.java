package io.swarmd.swarmctl.dependency;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.util.Timestamps;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.Meta;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveResourceRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.service.Stack;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.label.LabelChanges;
import io.swarmd.swarmctl.label.NewLabels;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Lookup;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Pairs;
import io.swarmd.swarmctl.text.Times;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The commands for secrets, configs (control sheet, 18.6) and resources. */
public final class DependencyCommands<T extends Message> {

  private static final int TABLE_PADDING = 4;

  private final Kind<T> kind;
  private final Listing<T> listing;
  private final Filters<Selection, T> filters;

  private DependencyCommands(Kind<T> kind) {
    this.kind = kind;
    this.listing = kind.withOwnColumns(Listing.<T>of(TABLE_PADDING, kind::id, kind::json)
            .column("ID", kind::id)
            .column("Name", object -> kind.annotations(object).getName()))
        .age("Created", object -> kind.meta(object).getCreatedAt())
        .wide()
        .age("Updated", object -> kind.meta(object).getUpdatedAt())
        .column("Labels", object -> Pairs.line(kind.annotations(object).getLabelsMap()));
    this.filters = kind.withOwnFilters(Filters.<Selection, T>none()
        .ask("id", (wanted, prefix) -> wanted.idPrefixes().add(prefix))
        .ask("name", (wanted, prefix) -> wanted.namePrefixes().add(prefix))
        .askLabel("label", (wanted, name, value) -> wanted.labels().put(name, value)));
  }

  public static Group secrets() {
    return new DependencyCommands<>(new SecretKind()).group("Secret management");
  }

  public static Group configs() {
    return new DependencyCommands<>(new ConfigKind()).group("Config management");
  }

  /** Commands for objects of kinds that extensions define. */
  public static Group resources() {
    return new DependencyCommands<>(new ResourceKind()).group("Manage extension resources");
  }

  private Group group(String summary) {
    String name = kind.name();
    String create = "create command takes a unique " + name + " name as an argument, and accepts " + name
        + " data via stdin or via a file";
    List<Flag> creation = new ArrayList<>(List.of(Payload.FILE));
    creation.addAll(kind.creationFlags());
    creation.add(NewLabels.FLAG);
    return Group.of(name, summary, () -> List.of(
        Command.of("create", "Create a " + name, "<" + name + " name>", ArgumentRule.one(create, create), creation,
            this::create),
        Command.of("inspect", "Inspect " + name + "s", "<" + name + " ID or name>...",
            ArgumentRule.some("inspect command takes a single " + name + " ID or name"),
            List.of(Output.INSPECT_FORMAT, Output.PRETTY),
            in -> Output.each(in, typed -> inspect(in, typed))),
        Command.of("ls", "List " + name + "s", "", ArgumentRule.none("ls command takes no arguments"),
            listing.flags(filters.flag()), in -> listing.show(in, () -> newestFirst(in))),
        Command.of("update", "Update a " + name, "<" + name + " ID or name>",
            ArgumentRule.one(name + " ID or name missing", "update command takes exactly 1 argument"),
            Stream.concat(kind.updateFlags().stream(), LabelChanges.FLAGS.stream()).toList(), this::update),
        Command.of("remove", "Remove " + name + "s", "<" + name + " ID or name>...",
            ArgumentRule.some("remove command takes a single " + name + " ID or name"), List.of(), this::remove)
            .alias("rm")));
  }

  private Target target() {
    return Target.valueOf(kind.name().toUpperCase(Locale.ROOT));
  }

  private void create(Invocation in) {
    Annotations annotations =
        Annotations.newBuilder().setName(in.argument()).putAllLabels(NewLabels.of(in, target())).build();
    in.out().println(kind.create(in, annotations));
  }

  private List<T> newestFirst(Invocation in) {
    return filters.apply(in, kind.find(in, filters.ask(in, Selection.everything()))).stream()
        .sorted(Comparator.comparing((T object) -> kind.meta(object).getCreatedAt(), Timestamps.comparator())
            .reversed()).toList();
  }

  private void inspect(Invocation in, String typed) {
    T object = find(in, typed);
    Output.one(in, object, () -> kind.json(object), () -> {
      Annotations annotations = kind.annotations(object);
      Columns details = Columns.properties().property("ID", kind.id(object)).property("Name", annotations.getName());
      if (annotations.getLabelsCount() > 0) {
        details.section("Labels");
        Pairs.sorted(annotations.getLabelsMap()).forEach((key, value) -> details.property("  " + key, value));
      }
      details.property("Created", Times.exact(kind.meta(object).getCreatedAt())).print(in.out());
      kind.printPayload(in, object);
    });
  }

  private void update(Invocation in) {
    T object = find(in, in.argument());
    Annotations before = kind.annotations(object);
    Annotations after = before.toBuilder().clearLabels()
        .putAllLabels(LabelChanges.of(in, target(), before.getLabelsMap())).build();
    if (after.equals(before) && kind.updateFlags().stream().map(Flag::name).noneMatch(in::given)) {
      throw new UsageException("no changes for " + kind.name() + " " + in.argument());
    }
    in.out().println(kind.update(in, object, after));
  }

  private void remove(Invocation in) {
    in.forEachArgument(typed -> {
      String id = kind.id(find(in, typed));
      kind.remove(in, id);
      in.out().println(id);
    });
  }

  /** Prefers an exact id, then an exact name, if the text matches several objects (control sheet, 17.7). */
  private T find(Invocation in, String typed) {
    List<T> found = typed.isEmpty() ? List.of() : kind.find(in, Selection.named(typed));
    if (found.isEmpty()) {
      throw Lookup.unknown(kind.name(), typed, () -> kind.find(in, Selection.everything()).stream()
          .map(object -> kind.annotations(object).getName()).toList());
    }
    if (found.size() == 1) {
      return found.getFirst();
    }
    return found.stream().filter(object -> kind.id(object).equals(typed)).findFirst()
        .or(() -> found.stream().filter(object -> kind.annotations(object).getName().equals(typed)).findFirst())
        .orElseThrow(() -> new CommandException(
            kind.name() + " " + typed + " is ambiguous (" + found.size() + " matches found)"));
  }

  /** The data for an update, if there is any. Managers update services outside the stack that it belongs to. */
  private static Optional<ByteString> newData(Invocation in, Annotations annotations) {
    if (!in.given(Payload.FILE.name())) {
      return Optional.empty();
    }
    String stack = Stack.of(annotations);
    if (!stack.isEmpty()) {
      in.err().println("Warning: services of the stack " + stack + " get the new data when it is deployed again");
    }
    return Optional.of(Payload.read(in));
  }

  /** Secrets: their data is never shown. A driver can provide it. */
  private record SecretKind() implements Kind<Secret> {

    private static final Flag DRIVER =
        new Flag("--driver", "-d", Flag.Kind.TEXT, "", "driver that supplies the data instead of a file");

    @Override
    public String name() {
      return "secret";
    }

    @Override
    public List<Flag> creationFlags() {
      return List.of(DRIVER, Payload.TEMPLATING);
    }

    @Override
    public String create(Invocation in, Annotations annotations) {
      SecretSpec.Builder spec = SecretSpec.newBuilder().setAnnotations(annotations);
      Payload.templating(in).ifPresent(spec::setTemplating);
      if (in.given(DRIVER.name())) {
        spec.getDriverBuilder().setName(in.text(DRIVER.name()));
      } else {
        spec.setData(Payload.read(in));
      }
      return in.control().createSecret(CreateSecretRequest.newBuilder().setSpec(spec).build()).getSecret().getId();
    }

    @Override
    public List<Secret> find(Invocation in, Selection wanted) {
      return in.control().listSecrets(ListSecretsRequest.newBuilder().setFilters(ListSecretsRequest.Filters.newBuilder()
          .addAllNames(wanted.names()).addAllNamePrefixes(wanted.namePrefixes()).addAllIdPrefixes(wanted.idPrefixes())
          .putAllLabels(wanted.labels())).build()).getSecretsList();
    }

    @Override
    public String update(Invocation in, Secret secret, Annotations annotations) {
      SecretSpec.Builder spec = secret.getSpec().toBuilder().setAnnotations(annotations);
      newData(in, annotations).ifPresent(spec::setData);
      return in.control().updateSecret(UpdateSecretRequest.newBuilder().setSecretId(secret.getId())
          .setSecretVersion(secret.getMeta().getVersion()).setSpec(spec).build()).getSecret().getId();
    }

    @Override
    public void remove(Invocation in, String id) {
      in.control().removeSecret(RemoveSecretRequest.newBuilder().setSecretId(id).build());
    }

    @Override
    public String id(Secret secret) {
      return secret.getId();
    }

    @Override
    public Meta meta(Secret secret) {
      return secret.getMeta();
    }

    @Override
    public Annotations annotations(Secret secret) {
      return secret.getSpec().getAnnotations();
    }

    @Override
    public Listing<Secret> withOwnColumns(Listing<Secret> listing) {
      return listing.column("Driver", secret -> secret.getSpec().getDriver().getName());
    }

    @Override
    public void printPayload(Invocation in, Secret secret) {
      // Managers never return the data.
    }
  }

  /** Configs, whose data is shown. */
  private record ConfigKind() implements Kind<Config> {

    @Override
    public String name() {
      return "config";
    }

    @Override
    public List<Flag> creationFlags() {
      return List.of(Payload.TEMPLATING);
    }

    @Override
    public String create(Invocation in, Annotations annotations) {
      ConfigSpec.Builder spec = ConfigSpec.newBuilder().setAnnotations(annotations).setData(Payload.read(in));
      Payload.templating(in).ifPresent(spec::setTemplating);
      return in.control().createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build()).getConfig().getId();
    }

    @Override
    public List<Config> find(Invocation in, Selection wanted) {
      return in.control().listConfigs(ListConfigsRequest.newBuilder().setFilters(ListConfigsRequest.Filters.newBuilder()
          .addAllNames(wanted.names()).addAllNamePrefixes(wanted.namePrefixes()).addAllIdPrefixes(wanted.idPrefixes())
          .putAllLabels(wanted.labels())).build()).getConfigsList();
    }

    @Override
    public String update(Invocation in, Config config, Annotations annotations) {
      ConfigSpec.Builder spec = config.getSpec().toBuilder().setAnnotations(annotations);
      newData(in, annotations).ifPresent(spec::setData);
      return in.control().updateConfig(UpdateConfigRequest.newBuilder().setConfigId(config.getId())
          .setConfigVersion(config.getMeta().getVersion()).setSpec(spec).build()).getConfig().getId();
    }

    @Override
    public void remove(Invocation in, String id) {
      in.control().removeConfig(RemoveConfigRequest.newBuilder().setConfigId(id).build());
    }

    @Override
    public String id(Config config) {
      return config.getId();
    }

    @Override
    public Meta meta(Config config) {
      return config.getMeta();
    }

    @Override
    public Annotations annotations(Config config) {
      return config.getSpec().getAnnotations();
    }

    @Override
    public Listing<Config> withOwnColumns(Listing<Config> listing) {
      return listing;
    }

    @Override
    public void printPayload(Invocation in, Config config) {
      in.out().println("Payload:");
      in.out().println();
      in.out().print(config.getSpec().getData().toStringUtf8() + System.lineSeparator());
    }
  }

  /** Objects with a payload that only their extension understands: bytes with a type name. */
  private record ResourceKind() implements Kind<Resource> {

    private static final Flag KIND = Flag.text("--kind", "the extension it belongs to, by name");
    private static final Flag TYPE = Flag.text("--type-url", "type URL of the payload");

    @Override
    public String name() {
      return "resource";
    }

    @Override
    public List<Flag> creationFlags() {
      return List.of(KIND, TYPE);
    }

    @Override
    public List<Flag> updateFlags() {
      return List.of(Payload.FILE, TYPE);
    }

    @Override
    public String create(Invocation in, Annotations annotations) {
      return in.control().createResource(CreateResourceRequest.newBuilder().setAnnotations(annotations)
          .setKind(in.text(KIND.name())).setPayload(payload(in.text(TYPE.name()), Payload.read(in))).build())
          .getResource().getId();
    }

    private static Any payload(String type, ByteString bytes) {
      return Any.newBuilder().setTypeUrl(type).setValue(bytes).build();
    }

    @Override
    public List<Resource> find(Invocation in, Selection wanted) {
      return in.control().listResources(ListResourcesRequest.newBuilder().setFilters(
          ListResourcesRequest.Filters.newBuilder().addAllNames(wanted.names())
              .addAllNamePrefixes(wanted.namePrefixes()).addAllIdPrefixes(wanted.idPrefixes())
              .putAllLabels(wanted.labels())).build()).getResourcesList();
    }

    @Override
    public String update(Invocation in, Resource resource, Annotations annotations) {
      Any before = resource.getPayload();
      Any after = payload(in.given(TYPE.name()) ? in.text(TYPE.name()) : before.getTypeUrl(),
          in.given(Payload.FILE.name()) ? Payload.read(in) : before.getValue());
      in.control().updateResource(UpdateResourceRequest.newBuilder().setResourceId(resource.getId())
          .setResourceVersion(resource.getMeta().getVersion()).setAnnotations(annotations).setPayload(after).build());
      return resource.getId();
    }

    @Override
    public void remove(Invocation in, String id) {
      in.control().removeResource(RemoveResourceRequest.newBuilder().setResourceId(id).build());
    }

    @Override
    public String id(Resource resource) {
      return resource.getId();
    }

    @Override
    public Meta meta(Resource resource) {
      return resource.getMeta();
    }

    @Override
    public Annotations annotations(Resource resource) {
      return resource.getAnnotations();
    }

    @Override
    public Listing<Resource> withOwnColumns(Listing<Resource> listing) {
      return listing.column("Kind", Resource::getKind);
    }

    @Override
    public Filters<Selection, Resource> withOwnFilters(Filters<Selection, Resource> filters) {
      return filters.apply("kind", kind -> resource -> resource.getKind().equals(kind));
    }

    /** Writes the payload separately, as JSON can only contain payloads of known types. */
    @Override
    public String json(Resource resource) {
      return Output.json(resource.toBuilder().clearPayload().build(), "payload", "{\n  \"typeUrl\": "
          + Output.json(StringValue.of(resource.getPayload().getTypeUrl())) + ",\n  \"value\": "
          + Output.json(BytesValue.of(resource.getPayload().getValue())) + "\n}");
    }

    @Override
    public void printPayload(Invocation in, Resource resource) {
      in.out().println("Kind: " + resource.getKind());
      in.out().println("Payload: " + resource.getPayload().getValue().size() + " bytes"
          + (resource.getPayload().getTypeUrl().isEmpty() ? "" : " of " + resource.getPayload().getTypeUrl()));
    }
  }
}
