package io.swarmd.model.constraint;

import io.swarmd.api.Placement;
import io.swarmd.api.PlacementPreference;
import io.swarmd.model.node.NodeLabel;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Checks the keys of constraints and preferences, because a misspelt key would match no node. */
public final class KnownKeys {

  private static final List<String> LABELS = List.of("node.labels.", "engine.labels.");

  /** The maximum edit distance for a suggestion. */
  private static final int MAX_TYPOS = 2;

  private KnownKeys() {}

  /** @throws InvalidConstraintException at the first unknown key, suggesting the most similar one */
  public static void check(List<Constraint> constraints) {
    for (Constraint constraint : constraints) {
      if (NodeProperty.of(constraint.key()).isEmpty()) {
        throw new InvalidConstraintException("constraint key '" + constraint.key() + "' does not exist, did you mean '"
            + nearest(constraint.key()) + "'?");
      }
    }
  }

  /** Tasks can be spread only over label values: returns a warning for each other preference. */
  public static List<String> spreadWarnings(Placement placement) {
    return placement.getPreferencesList().stream().filter(PlacementPreference::hasSpread)
        .map(preference -> preference.getSpread().getSpreadDescriptor()).filter(key -> NodeLabel.named(key).isEmpty())
        .map(key -> "placement preference 'spread=" + key + "' is not a node label and has no effect, did you mean '"
            + nearestLabel(key).orElseGet(() -> LABELS.getFirst() + (key.isEmpty() ? "NAME" : lastWord(key))) + "'?").toList();
  }

  private static Optional<String> nearestLabel(String key) {
    int second = key.indexOf('.', key.indexOf('.') + 1);
    String beginning = (second < 0 ? key + "." : key.substring(0, second + 1)).toLowerCase(Locale.ROOT);
    String labels = nearest(beginning, LABELS);
    return distance(beginning, labels) > MAX_TYPOS ? Optional.empty()
        : Optional.of(labels + (second < 0 || second + 1 == key.length() ? "NAME" : key.substring(second + 1)));
  }

  /** For a label, compares the prefix of the key; otherwise its last word. */
  static String nearest(String key) {
    return nearestLabel(key).orElseGet(() -> nearestProperty(key));
  }

  private static String nearestProperty(String key) {
    String word = lastWord(key).toLowerCase(Locale.ROOT);
    return NodeProperty.PROPERTIES.stream().filter(known -> isSimilar(word, lastWord(known))).findFirst()
        .orElseGet(() -> key.contains(".") ? nearest(key, NodeProperty.PROPERTIES) : LABELS.getFirst() + key);
  }

  private static String lastWord(String key) {
    return key.substring(key.lastIndexOf('.') + 1);
  }

  /** Whether one word is a prefix of the other; short words have too many in common. */
  private static boolean isSimilar(String word, String known) {
    return word.length() > 1 && known.startsWith(word) || known.length() > MAX_TYPOS + 1 && word.startsWith(known);
  }

  private static String nearest(String text, List<String> known) {
    return known.stream().min(Comparator.comparingInt(one -> distance(text, one))).orElseThrow();
  }

  /** The number of letters to add, remove or change to turn one text into the other. */
  static int distance(String one, String other) {
    int[] row = IntStream.rangeClosed(0, other.length()).toArray();
    for (int i = 1; i <= one.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= other.length(); j++) {
        int changed = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[other.length()];
  }
}
