package io.swarmd.model.template;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** A value in a template. */
public sealed interface Value {

  Value NOTHING = new Nothing();

  /** The name of its type in Go. */
  String type();

  /** Whether conditions treat it as true: everything except zero and empty. */
  boolean isTrue();

  static Value text(String text) {
    return text(ByteString.copyFromUtf8(text));
  }

  static Value text(ByteString bytes) {
    return new Text(bytes.toString(StandardCharsets.ISO_8859_1));
  }

  /** A map of texts; templates can access it by field or index, and iterate over it in the order of the keys. */
  static Value mapping(Map<String, String> entries) {
    SortedMap<String, Text> values = new TreeMap<>();
    entries.forEach((name, entry) -> values.put(((Text) text(name)).bytes(), (Text) text(entry)));
    return new Mapping(Collections.unmodifiableSortedMap(values));
  }

  /** Named fields; access to any other name is an error. */
  static Value fields(SequencedMap<String, Value> fields) {
    return new Fields(Collections.unmodifiableSequencedMap(new LinkedHashMap<>(fields)));
  }

  /** A list of values; templates can iterate over it, and access it by index. */
  static Value sequence(List<Value> values) {
    return new Sequence(List.copyOf(values));
  }

  /** @param bytes one char per byte */
  record Text(String bytes) implements Value {

    @Override
    public String type() {
      return "string";
    }

    @Override
    public boolean isTrue() {
      return !bytes.isEmpty();
    }
  }

  /** An integer or character. */
  record Whole(long number) implements Value {

    @Override
    public String type() {
      return "int";
    }

    @Override
    public boolean isTrue() {
      return number != 0;
    }
  }

  /** A floating-point number. */
  record Decimal(double number) implements Value {

    @Override
    public String type() {
      return "float64";
    }

    @Override
    public boolean isTrue() {
      return number != 0;
    }
  }

  /** A boolean. */
  record Truth(boolean holds) implements Value {

    @Override
    public String type() {
      return "bool";
    }

    @Override
    public boolean isTrue() {
      return holds;
    }
  }

  /** Go's nil. */
  record Nothing() implements Value {

    @Override
    public String type() {
      return "<nil>";
    }

    @Override
    public boolean isTrue() {
      return false;
    }
  }

  /** A map of texts. */
  record Mapping(SortedMap<String, Text> entries) implements Value {

    @Override
    public String type() {
      return "map[string]string";
    }

    @Override
    public boolean isTrue() {
      return !entries.isEmpty();
    }
  }

  /** A list of values. */
  record Sequence(List<Value> values) implements Value {

    @Override
    public String type() {
      return "slice";
    }

    @Override
    public boolean isTrue() {
      return !values.isEmpty();
    }
  }

  /** A fixed set of fields, in their order. */
  record Fields(SequencedMap<String, Value> fields) implements Value {

    @Override
    public String type() {
      return "struct";
    }

    @Override
    public boolean isTrue() {
      return true;
    }
  }
}
