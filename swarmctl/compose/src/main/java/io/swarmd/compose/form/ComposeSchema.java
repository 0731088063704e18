package io.swarmd.compose.form;

import static io.swarmd.compose.form.ScalarSchema.AMOUNT;
import static io.swarmd.compose.form.ScalarSchema.ANY;
import static io.swarmd.compose.form.ScalarSchema.BOOLEAN;
import static io.swarmd.compose.form.ScalarSchema.FLAG;
import static io.swarmd.compose.form.ScalarSchema.TEXT;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The attributes of a Compose file. */
public final class ComposeSchema {

  private static final ObjectSchema SERVICE_ATTRIBUTES = ServiceSchema.schema().orEmpty();

  /** One service. */
  public static final Schema SERVICE = SERVICE_ATTRIBUTES;

  private static final ObjectSchema TOP = new ObjectSchema()
      .with("version", ANY)
      .with("name", TEXT)
      .with("include", ListSchema.of(include()))
      .with("services", MapSchema.of(SERVICE).named())
      .with("networks", MapSchema.of(network()).named())
      .with("volumes", MapSchema.of(volume()).named())
      .with("secrets", MapSchema.of(file("file", "environment")).named())
      .with("configs", MapSchema.of(file("file", "environment", "content")).named())
      .with("models", MapSchema.of(new ObjectSchema()
          .with("name", TEXT).with("model", TEXT).with("context_size", AMOUNT).with("runtime_flags", ListSchema.of(TEXT))
          .required("model", "model: ai/NAME").orEmpty()).named());

  /** A whole file. */
  public static final Schema FILE = TOP;

  private ComposeSchema() {}

  /** Sorts a service's attributes as Compose writes them. */
  public static Fields serviceInOrder(Fields service) {
    return SERVICE_ATTRIBUTES.inOrder(service);
  }

  /** Sorts a file's attributes as Compose writes them. */
  public static Fields fileInOrder(Fields file) {
    return TOP.inOrder(file);
  }

  static Map<String, Schema> attributesOfService() {
    return SERVICE_ATTRIBUTES.attributes();
  }

  static Map<String, Schema> attributesOfFile() {
    return TOP.attributes();
  }

  /** Those of networks, volumes, configs and secrets. */
  static List<Map<String, Schema>> attributesOfObjects() {
    return List.of(network().attributes(), volume().attributes(), file("file", "environment", "content").attributes());
  }

  private static Schema include() {
    Schema paths = ListSchema.of(TEXT).orOne();
    return new ObjectSchema().with("path", paths).with("project_directory", TEXT).with("env_file", paths)
        .orShort((path, at) -> {
          Value value = paths.normalize(path, at);
          return value == null ? null : new Fields(new LinkedHashMap<>(Map.of("path", value)), path.place());
        });
  }

  private static ObjectSchema network() {
    return new ObjectSchema()
        .with("name", TEXT)
        .with("driver", TEXT)
        .with("driver_opts", ServiceSchema.OPTIONS)
        .with("ipam", new ObjectSchema().with("driver", TEXT).with("config", new PoolsSchema())
            .with("options", ServiceSchema.OPTIONS))
        .with("external", new ExternalSchema())
        .with("internal", FLAG)
        .with("attachable", FLAG)
        .with("labels", ServiceSchema.LABELS)
        .with("enable_ipv4", BOOLEAN)
        .with("enable_ipv6", BOOLEAN)
        .orNull()
        .rule(ComposeSchema::named);
  }

  private static ObjectSchema volume() {
    return new ObjectSchema()
        .with("name", TEXT)
        .with("driver", TEXT)
        .with("driver_opts", ServiceSchema.OPTIONS)
        .with("external", new ExternalSchema())
        .with("labels", ServiceSchema.LABELS)
        .orNull()
        .rule(ComposeSchema::named)
        .rule((volume, at) -> {
          if (isExternal(volume)) {
            volume.fields().keySet().stream().filter(name -> List.of("driver", "driver_opts", "labels").contains(name))
                .forEach(name -> at.child(name).error(volume.get(name).place(),
                    "has no effect on an external volume: remove it, or external"));
          }
          return volume;
        });
  }

  private static ObjectSchema file(String... sources) {
    ObjectSchema schema = new ObjectSchema()
        .with("name", TEXT)
        .with("file", TEXT)
        .with("environment", TEXT);
    if (sources.length > 2) {
      schema.with("content", TEXT);
    }
    return schema
        .orEmpty()
        .with("external", new ExternalSchema())
        .with("labels", ServiceSchema.LABELS)
        .with("driver", TEXT)
        .with("driver_opts", ServiceSchema.OPTIONS)
        .with("template_driver", TEXT)
        .rule(ComposeSchema::named)
        .rule((file, at) -> {
          long given = List.of(sources).stream().filter(source -> file.get(source) != null).count();
          String choice = String.join(", ", List.of(sources).subList(0, sources.length - 1)) + " or "
              + sources[sources.length - 1];
          if (given > 1) {
            at.error(file.place(), "has more than one of " + choice + ": use only one");
          } else if (given == 0 && file.get("driver") == null && !isExternal(file)) {
            at.error(file.place(), "lacks " + choice + ": write one of them, or external: true");
          }
          return file;
        });
  }

  private static boolean isExternal(Fields object) {
    return object.get("external") instanceof Scalar(Object external, Place _) && Boolean.TRUE.equals(external);
  }

  /** The legacy form {@code external: {name: x}} sets both {@code external} and {@code name}. */
  private static Fields named(Fields object, Attribute at) {
    if (!(object.get("external") instanceof Items(List<Value> both, Place place))) {
      return object;
    }
    Value name = object.get("name");
    if (name != null && !Value.plain(name).equals(Value.plain(both.getLast()))) {
      at.error(place, "has a name, and another one in external: write name, and external: true");
    }
    return object.with("name", both.getLast()).with("external", both.getFirst());
  }

  /** A boolean, or an object with a name, which becomes a list of both. */
  private static final class ExternalSchema extends Schema {
    @Override
    protected Value read(Value written, Attribute at) {
      if (!(written instanceof Fields object)) {
        return BOOLEAN.normalize(written, at);
      }
      Scalar yes = new Scalar(true, written.place());
      Value name = TEXT.normalize(object.get("name"), at.child("name"));
      return name == null ? yes : new Items(List.of(yes, name), written.place());
    }
  }
}
