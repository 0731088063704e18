package io.swarmd.compose.form;

import static io.swarmd.compose.form.ScalarForm.AMOUNT;
import static io.swarmd.compose.form.ScalarForm.ANY;
import static io.swarmd.compose.form.ScalarForm.BOOLEAN;
import static io.swarmd.compose.form.ScalarForm.FLAG;
import static io.swarmd.compose.form.ScalarForm.TEXT;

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
public final class ComposeForm {

  private static final ObjectForm SERVICE_ATTRIBUTES = ServiceForm.form().orEmpty();

  /** One service. */
  public static final Form SERVICE = SERVICE_ATTRIBUTES;

  private static final ObjectForm TOP = new ObjectForm()
      .with("version", ANY)
      .with("name", TEXT)
      .with("include", ListForm.of(include()))
      .with("services", MapForm.of(SERVICE).named())
      .with("networks", MapForm.of(network()).named())
      .with("volumes", MapForm.of(volume()).named())
      .with("secrets", MapForm.of(file("file", "environment")).named())
      .with("configs", MapForm.of(file("file", "environment", "content")).named())
      .with("models", MapForm.of(new ObjectForm()
          .with("name", TEXT).with("model", TEXT).with("context_size", AMOUNT).with("runtime_flags", ListForm.of(TEXT))
          .required("model", "model: ai/NAME").orEmpty()).named());

  /** A whole file. */
  public static final Form FILE = TOP;

  private ComposeForm() {}

  /** With the attributes in the order in which Compose writes them. */
  public static Fields serviceInOrder(Fields service) {
    return SERVICE_ATTRIBUTES.inOrder(service);
  }

  /** With the attributes in the order in which Compose writes them. */
  public static Fields fileInOrder(Fields file) {
    return TOP.inOrder(file);
  }

  static Map<String, Form> attributesOfService() {
    return SERVICE_ATTRIBUTES.attributes();
  }

  static Map<String, Form> attributesOfFile() {
    return TOP.attributes();
  }

  private static Form include() {
    Form paths = ListForm.of(TEXT).orOne();
    return new ObjectForm().with("path", paths).with("project_directory", TEXT).with("env_file", paths)
        .orShort((path, at) -> {
          Value value = paths.normalize(path, at);
          return value == null ? null : new Fields(new LinkedHashMap<>(Map.of("path", value)), path.place());
        });
  }

  private static ObjectForm network() {
    return new ObjectForm()
        .with("name", TEXT)
        .with("driver", TEXT)
        .with("driver_opts", ServiceForm.OPTIONS)
        .with("ipam", new ObjectForm().with("driver", TEXT).with("config", new PoolsForm()).with("options", ServiceForm.OPTIONS))
        .with("external", new ExternalForm())
        .with("internal", FLAG)
        .with("attachable", FLAG)
        .with("labels", ServiceForm.LABELS)
        .with("enable_ipv4", BOOLEAN)
        .with("enable_ipv6", BOOLEAN)
        .orNothing()
        .rule(ComposeForm::named);
  }

  private static ObjectForm volume() {
    return new ObjectForm()
        .with("name", TEXT)
        .with("driver", TEXT)
        .with("driver_opts", ServiceForm.OPTIONS)
        .with("external", new ExternalForm())
        .with("labels", ServiceForm.LABELS)
        .orNothing()
        .rule(ComposeForm::named)
        .rule((volume, at) -> {
          if (isExternal(volume)) {
            volume.fields().keySet().stream().filter(name -> List.of("driver", "driver_opts", "labels").contains(name))
                .forEach(name -> at.child(name).error(volume.get(name).place(),
                    "has no effect on an external volume: remove it, or external"));
          }
          return volume;
        });
  }

  private static ObjectForm file(String... sources) {
    ObjectForm form = new ObjectForm()
        .with("name", TEXT)
        .with("file", TEXT)
        .with("environment", TEXT);
    if (sources.length > 2) {
      form.with("content", TEXT);
    }
    return form
        .orEmpty()
        .with("external", new ExternalForm())
        .with("labels", ServiceForm.LABELS)
        .with("driver", TEXT)
        .with("driver_opts", ServiceForm.OPTIONS)
        .with("template_driver", TEXT)
        .rule(ComposeForm::named)
        .rule((file, at) -> {
          long given = List.of(sources).stream().filter(source -> file.get(source) != null).count();
          String choice = String.join(", ", List.of(sources).subList(0, sources.length - 1)) + " or "
              + sources[sources.length - 1];
          if (given > 1) {
            at.error(file.place(), "has more than one of " + choice + ": write one of them");
          } else if (given == 0 && file.get("driver") == null && !isExternal(file)) {
            at.error(file.place(), "lacks " + choice + ": write one of them, or external: true");
          }
          return file;
        });
  }

  private static boolean isExternal(Fields object) {
    return object.get("external") instanceof Scalar(Object external, Place _) && Boolean.TRUE.equals(external);
  }

  /** The older {@code external: {name: x}} says two things. */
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
  private static final class ExternalForm extends Form {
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
