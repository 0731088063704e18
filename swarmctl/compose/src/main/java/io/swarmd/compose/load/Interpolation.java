package io.swarmd.compose.load;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.variables.Template;
import io.swarmd.compose.variables.Variables;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Replacement;
import io.swarmd.compose.yaml.Value.Reset;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Substitutes variables in the values of a document. Keys are not changed. */
final class Interpolation {

  /** The size that a value counts for, apart from its text. */
  private static final int VALUE_SIZE = 32;

  private Interpolation() {}

  static Value interpolate(Value value, Variables variables, Attribute at) {
    at.report().count(value.place(), VALUE_SIZE);
    return switch (value) {
      case Scalar(Object content, Place place) when content instanceof String text && text.indexOf('$') >= 0 ->
          new Scalar(interpolate(text, place, variables, at), place);
      case Scalar scalar -> scalar;
      case Reset reset -> reset;
      case Replacement(Value by) -> new Replacement(interpolate(by, variables, at));
      case Items(List<Value> items, Place place) -> {
        List<Value> filled = new ArrayList<>(items.size());
        for (Value item : items) {
          filled.add(interpolate(item, variables, at.item(filled.size())));
        }
        yield new Items(filled, place);
      }
      case Fields(SequencedMap<String, Value> fields, Place place) -> {
        SequencedMap<String, Value> filled = new LinkedHashMap<>();
        fields.forEach((name, field) -> filled.put(name, interpolate(field, variables, at.child(name))));
        yield new Fields(filled, place);
      }
    };
  }

  private static String interpolate(String text, Place place, Variables variables, Attribute at) {
    try {
      String filled = Template.interpolate(text, variables::get, name -> at.report().unset(place, name));
      at.report().count(place, Math.max(text.length(), filled.length()));
      return filled;
    } catch (Template.Failure failure) {
      at.error(place, "cannot be interpolated: " + failure.getMessage());
      return text;
    }
  }
}
