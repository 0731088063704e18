package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A map with user-defined keys. Later files add to it key by key. An empty one is dropped. */
final class MapSchema extends Schema {

  private static final Pattern KEY = Pattern.compile("[a-zA-Z0-9._-]+");

  private final Schema value;
  private final boolean named;
  private final Function<Scalar, Value> listed;
  private final boolean withEquals;

  private MapSchema(Schema value, boolean named, Function<Scalar, Value> listed, boolean withEquals) {
    this.value = value;
    this.named = named;
    this.listed = listed;
    this.withEquals = withEquals;
  }

  static MapSchema of(Schema value) {
    return new MapSchema(value, false, null, false);
  }

  /** The keys are names of services, networks and similar objects. */
  MapSchema named() {
    return new MapSchema(value, true, listed, withEquals);
  }

  /** It may also be a list of {@code name=value}. */
  MapSchema orListWithEquals() {
    return new MapSchema(value, named, null, true);
  }

  /** It may also be a list of names, each with this value. */
  MapSchema orListOfNames(Function<Scalar, Value> valueOfName) {
    return new MapSchema(value, named, valueOfName, false);
  }

  @Override
  protected Value read(Value written, Attribute at) {
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    switch (written) {
      case Fields map -> map.fields().forEach((name, field) -> put(fields, name, field, at.child(name)));
      case Items list when withEquals || listed != null -> {
        for (int i = 0; i < list.items().size(); i++) {
          listed(fields, list.items().get(i), at, i);
        }
      }
      default -> {
        at.error(written.place(), "must be a mapping: write \"name: value\" lines below it"
            + (withEquals ? ", or a list of \"- name=value\"" : listed != null ? ", or a list of names" : ""));
        return null;
      }
    }
    return new Fields(fields, written.place());
  }

  private void put(SequencedMap<String, Value> fields, String name, Value field, Attribute at) {
    if (named && !KEY.matcher(name).matches()) {
      at.error(field.place(), "is not a valid name: use letters, digits, \".\", \"_\" and \"-\"");
    }
    Value normal = value.normalize(field, at);
    if (normal != null) {
      fields.put(name, normal);
    }
  }

  private void listed(SequencedMap<String, Value> fields, Value item, Attribute at, int index) {
    if (!(item instanceof Scalar(String text, Place place))) {
      at.item(index).error(item.place(), withEquals ? "must be text: write \"- name=value\"" : "must be a name");
      return;
    }
    int equals = withEquals ? text.indexOf('=') : -1;
    String name = equals < 0 ? text : text.substring(0, equals);
    if (withEquals && !name.equals(name.stripTrailing())) {
      at.item(index).error(place, "has a space before \"=\": write " + name.strip() + "="
          + text.substring(equals + 1).strip());
      return;
    }
    put(fields, name, withEquals ? new Scalar(equals < 0 ? null : text.substring(equals + 1), place)
        : listed.apply((Scalar) item), at.child(name));
  }

  @Override
  protected Value merge(Value earlier, Value later) {
    SequencedMap<String, Value> fields = new LinkedHashMap<>(((Fields) earlier).fields());
    ((Fields) later).fields().forEach((name, field) -> fields.put(name, value.merged(fields.get(name), field)));
    return new Fields(fields, later.place());
  }

  /** Sorts the keys, so that the same project is always written the same way. */
  @Override
  protected Value complete(Value merged, Attribute at) {
    SequencedMap<String, Value> fields = new TreeMap<>();
    ((Fields) merged).fields().forEach((name, field) -> {
      Value completed = value.completed(field, at.child(name));
      if (completed != null) {
        fields.put(name, completed);
      }
    });
    return fields.isEmpty() ? null : new Fields(fields, merged.place());
  }
}
