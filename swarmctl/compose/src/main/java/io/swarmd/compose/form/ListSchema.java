package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Items;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A list. Later files add to it; of two items with the same key the later one stays. An empty one is dropped. */
final class ListSchema extends Schema {

  private final Schema item;
  private final Function<Value, String> key;
  private final boolean orOne;

  private ListSchema(Schema item, Function<Value, String> key, boolean orOne) {
    this.item = item;
    this.key = key;
    this.orOne = orOne;
  }

  /** A list that keeps duplicates. */
  static ListSchema of(Schema item) {
    return new ListSchema(item, null, false);
  }

  ListSchema uniqueBy(Function<Value, String> itemKey) {
    return new ListSchema(item, itemKey, orOne);
  }

  ListSchema unique() {
    return uniqueBy(value -> String.valueOf(Value.plain(value)));
  }

  /** Also accepts a single item without a list. */
  ListSchema orOne() {
    return new ListSchema(item, key, true);
  }

  @Override
  protected Value read(Value written, Attribute at) {
    if (!(written instanceof Items list)) {
      if (orOne) {
        Value value = item.normalize(written, at);
        return value == null ? null : new Items(List.of(value), written.place());
      }
      at.error(written.place(), "must be a list: write \"- \" in front of each item");
      return null;
    }
    List<Value> items = new ArrayList<>();
    for (int i = 0; i < list.items().size(); i++) {
      Value value = item.normalize(list.items().get(i), at.item(i));
      if (value instanceof Items several) {
        items.addAll(several.items());
      } else if (value != null) {
        items.add(value);
      }
    }
    return new Items(unique(items), list.place());
  }

  @Override
  protected Value merge(Value earlier, Value later) {
    List<Value> both = new ArrayList<>(((Items) earlier).items());
    both.addAll(((Items) later).items());
    return new Items(unique(both), later.place());
  }

  private List<Value> unique(List<Value> items) {
    if (key == null || items.size() < 2) {
      return items;
    }
    Map<String, Integer> indexes = new HashMap<>();
    List<Value> unique = new ArrayList<>(items.size());
    for (Value value : items) {
      Integer same = indexes.putIfAbsent(key.apply(value), unique.size());
      if (same == null) {
        unique.add(value);
      } else {
        unique.set(same, value);
      }
    }
    return unique;
  }

  @Override
  protected Value complete(Value merged, Attribute at) {
    List<Value> items = new ArrayList<>();
    for (Value value : ((Items) merged).items()) {
      Value completed = item.completed(value, at.item(items.size()));
      if (completed != null) {
        items.add(completed);
      }
    }
    return items.isEmpty() ? null : new Items(items, merged.place());
  }
}
