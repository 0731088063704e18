package io.swarmd.dockerapi.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.ProtocolMessageEnum;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Converts enum values to words: by default their names in lower case. No word and an empty one mean the same value, which need
 * not be the enum's first. Unknown words are refused.
 */
public final class Words implements Values.Located {

  private final Map<EnumValueDescriptor, String> words;
  private final EnumValueDescriptor whenEmpty;
  private final Optional<String> refusal;
  private final boolean anyCase;

  private Words(Map<EnumValueDescriptor, String> words, EnumValueDescriptor whenEmpty, Optional<String> refusal,
      boolean anyCase) {
    this.words = words;
    this.whenEmpty = whenEmpty;
    this.refusal = refusal;
    this.anyCase = anyCase;
  }

  public static Words of(EnumDescriptor kind) {
    Map<EnumValueDescriptor, String> words = new LinkedHashMap<>();
    kind.getValues().forEach(value -> words.put(value, value.getName().toLowerCase(Locale.ROOT)));
    return new Words(words, kind.findValueByNumber(0), Optional.empty(), false);
  }

  /** Writes dashes in the names, as in {@code stop-first}. */
  public Words dashed() {
    return changed(word -> word.replace('_', '-'));
  }

  /** Removes the prefix that all names have. */
  public Words without(String prefix) {
    return changed(word -> word.replace(prefix, ""));
  }

  private Words changed(UnaryOperator<String> change) {
    Map<EnumValueDescriptor, String> changed = new LinkedHashMap<>();
    words.forEach((value, word) -> changed.put(value, change.apply(word)));
    return new Words(changed, whenEmpty, refusal, anyCase);
  }

  /** Sets the value for a missing or empty word. */
  public Words otherwise(ProtocolMessageEnum value) {
    return new Words(words, value.getValueDescriptor(), refusal, anyCase);
  }

  /** Sets the error message for unknown words; {@code %s} is replaced by the word. */
  public Words refusing(String text) {
    return new Words(words, whenEmpty, Optional.of(text), anyCase);
  }

  /** Accepts words in any case, as Engines do for some enums only. */
  public Words inAnyCase() {
    return new Words(words, whenEmpty, refusal, true);
  }

  @Override
  public JsonNode write(Object value) {
    return new TextNode(words.getOrDefault((EnumValueDescriptor) value, ""));
  }

  @Override
  public Object read(JsonNode json, FieldLocation place) {
    String word = PlainValues.text(json, place);
    return word.isEmpty() ? whenEmpty : words.entrySet().stream()
        .filter(entry -> anyCase ? entry.getValue().equalsIgnoreCase(word) : entry.getValue().equals(word))
        .map(Map.Entry::getKey).findFirst().orElseThrow(() -> unknown(word, place));
  }

  private BodyFault unknown(String word, FieldLocation place) {
    return new BodyFault(refusal.map(text -> text.replace("%s", word)).orElseGet(() -> "invalid " + place + ": \"" + word
        + "\" is not one of " + String.join(", ", words.values())));
  }

  @Override
  public Optional<Object> whenAbsent(Optional<Object> stored, FieldLocation place) {
    return Optional.of(whenEmpty);
  }
}
