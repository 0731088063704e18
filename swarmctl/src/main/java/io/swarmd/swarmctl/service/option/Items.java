package io.swarmd.swarmctl.service.option;

import io.swarmd.api.ServiceSpec;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.text.Pairs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Flags for a list in a service's spec, as docker has them: {@code --NAME} for a new service, {@code --NAME-add} and
 * {@code --NAME-rm} for an existing one. Other items of the list stay.
 *
 * @param name the flag without its dashes
 * @param what the items, for the help
 * @param key identifies an item; a new one replaces an old one with the same key
 * @param reader parses items
 */
record Items<T>(String name, String what, Function<T, ?> key, Function<OptionValue, List<T>> reader,
    Function<ServiceSpec.Builder, List<T>> get, BiConsumer<ServiceSpec.Builder, List<T>> set) {

  /** A list of texts that are their own keys. */
  static Items<String> texts(String name, String what, Function<OptionValue, List<String>> reader,
      Function<ServiceSpec.Builder, List<String>> get, BiConsumer<ServiceSpec.Builder, List<String>> set) {
    return new Items<>(name, what, Function.identity(), reader, get, set);
  }

  /** A list of keys with values. */
  static Items<Map.Entry<String, String>> pairs(String name, String what,
      Function<ServiceSpec.Builder, Map<String, String>> get,
      BiConsumer<ServiceSpec.Builder, Map<String, String>> set) {
    return new Items<>(name, what, Map.Entry::getKey, given -> given.readAll(Pairs::lenient),
        spec -> List.copyOf(get.apply(spec).entrySet()), (spec, pairs) -> set.accept(spec, Pairs.map(pairs)));
  }

  Option create() {
    return new Option(Flag.text("--" + name, what), this::add);
  }

  /** Removes items before it adds others, so that both flags together replace an item. */
  List<Option> update() {
    return List.of(removal(Function.identity()), addition());
  }

  Option addition() {
    return new Option(Flag.text("--" + name + "-add", what + " to add or update"), this::add);
  }

  /** @param typed converts a flag's value to the key of the item to remove */
  Option removal(Function<String, ?> typed) {
    return new Option(Flag.text("--" + name + "-rm", what + " to remove"), (given, spec) -> {
      List<?> gone = given.readAll(typed);
      put(spec, get.apply(spec).stream().filter(item -> !gone.contains(key.apply(item))).toList());
    });
  }

  private void add(OptionValue given, ServiceSpec.Builder spec) {
    List<T> items = new ArrayList<>(get.apply(spec));
    for (T item : reader.apply(given)) {
      int place = items.stream().<Object>map(key).toList().indexOf(key.apply(item));
      if (place < 0) {
        items.add(item);
      } else {
        items.set(place, item);
      }
    }
    put(spec, items);
  }

  /** Writes only a changed list, as an empty one would create the message that contains it. */
  private void put(ServiceSpec.Builder spec, List<T> items) {
    if (!items.equals(get.apply(spec))) {
      set.accept(spec, items);
    }
  }
}
