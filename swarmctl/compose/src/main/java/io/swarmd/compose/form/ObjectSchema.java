package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** A map with known attributes. Those that begin with {@code x-} are extensions, and are kept unchanged. */
final class ObjectSchema extends Schema {

  /** Adds defaults, or reports conflicting attributes. */
  interface Rule {
    Fields apply(Fields object, Attribute at);
  }

  private final SequencedMap<String, Schema> attributes = new LinkedHashMap<>();
  private final List<Rule> rules = new ArrayList<>();
  private BiFunction<Scalar, Attribute, Value> shortForm;
  /** The value of an attribute that has none; null if it is dropped. */
  private Value whenNull;

  /** Adds an attribute. Attributes are written in the order in which they are added. */
  ObjectSchema with(String name, Schema schema) {
    attributes.put(name, schema);
    return this;
  }

  ObjectSchema rule(Rule rule) {
    rules.add(rule);
    return this;
  }

  ObjectSchema required(String name, String example) {
    return rule((object, at) -> {
      if (object.get(name) == null) {
        at.error(object.place(), "lacks " + name + ": write " + example);
      }
      return object;
    });
  }

  ObjectSchema byDefault(String name, Object content) {
    return rule((object, _) -> object.get(name) == null ? object.with(name, new Scalar(content, object.place())) : object);
  }

  /** Also accepts a string or a number as the short form. */
  ObjectSchema orShort(BiFunction<Scalar, Attribute, Value> read) {
    shortForm = read;
    return this;
  }

  /** Also accepts a key without a value, as for a service's network. */
  ObjectSchema orNull() {
    whenNull = new Scalar(null, null);
    return this;
  }

  /** Treats a key without a value as an empty object, whose required attributes are then missing. */
  ObjectSchema orEmpty() {
    whenNull = new Fields(new LinkedHashMap<>(), null);
    return this;
  }

  SequencedMap<String, Schema> attributes() {
    return attributes;
  }

  @Override
  protected Value nullValue(Place place) {
    return switch (whenNull) {
      case null -> null;
      case Fields empty -> new Fields(empty.fields(), place);
      default -> new Scalar(null, place);
    };
  }

  @Override
  protected Value read(Value written, Attribute at) {
    if (written instanceof Scalar scalar && shortForm != null) {
      return shortForm.apply(scalar, at);
    }
    if (!(written instanceof Fields object)) {
      at.error(written.place(), "must be a mapping: write \"name: value\" lines below it");
      return null;
    }
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    object.fields().forEach((name, field) -> {
      Schema schema = attributes.get(name);
      if (schema != null) {
        Value value = schema.normalize(field, at.child(name));
        if (value != null) {
          fields.put(name, value);
        }
      } else if (name.startsWith("x-")) {
        fields.put(name, field);
      } else {
        at.child(name).error(field.place(), "is unknown" + AttributeHints.hint(name, this));
      }
    });
    return new Fields(fields, object.place());
  }

  @Override
  protected Value merge(Value earlier, Value later) {
    if (!(later instanceof Fields over)) {
      return later instanceof Scalar(Object content, Place _) && content == null ? earlier : later;
    }
    if (!(earlier instanceof Fields base)) {
      return later;
    }
    SequencedMap<String, Value> fields = new LinkedHashMap<>(base.fields());
    over.fields().forEach((name, field) -> {
      Schema schema = attributes.get(name);
      fields.put(name, schema == null ? mergeExtensions(fields.get(name), field) : schema.merged(fields.get(name), field));
    });
    return new Fields(fields, over.place());
  }

  /** Merges extension attributes: maps by key, lists by appending. */
  private static Value mergeExtensions(Value earlier, Value later) {
    if (earlier instanceof Fields base && later instanceof Fields over) {
      SequencedMap<String, Value> fields = new LinkedHashMap<>(base.fields());
      over.fields().forEach((name, field) -> fields.put(name, mergeExtensions(fields.get(name), field)));
      return new Fields(fields, over.place());
    }
    if (earlier instanceof Items base && later instanceof Items over) {
      List<Value> items = new ArrayList<>(base.items());
      items.addAll(over.items());
      return new Items(items, over.place());
    }
    return earlier != null && later instanceof Scalar(Object content, Place _) && content == null ? earlier : later;
  }

  @Override
  protected Value complete(Value merged, Attribute at) {
    if (!(merged instanceof Fields object)) {
      return merged;
    }
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    attributes.forEach((name, schema) -> {
      Value value = schema.completed(object.get(name), at.child(name));
      if (value != null) {
        fields.put(name, value);
      }
    });
    new TreeMap<>(object.fields()).forEach((name, value) -> {
      Value own = attributes.containsKey(name) ? null : Value.unmarked(value);
      if (own != null) {
        fields.put(name, own);
      }
    });
    Fields completed = new Fields(fields, object.place());
    for (Rule rule : rules) {
      completed = rule.apply(completed, at);
    }
    return completed.fields().size() == fields.size() ? completed : inOrder(completed);
  }

  /** Sorts the attributes as they are written. */
  Fields inOrder(Fields object) {
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    attributes.keySet().stream().filter(object.fields()::containsKey).forEach(name -> fields.put(name, object.get(name)));
    object.fields().forEach(fields::putIfAbsent);
    return new Fields(fields, object.place());
  }
}
