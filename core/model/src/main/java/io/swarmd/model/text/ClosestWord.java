package io.swarmd.model.text;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Suggests the known word that a user probably meant. */
public final class ClosestWord {

  private static final int MAX_ERRORS = 2;

  private ClosestWord() {}

  /** Returns the known word with the fewest typing errors, or else one that starts with the typed text. */
  public static Optional<String> to(String typed, List<String> known) {
    String plain = typed.toLowerCase(Locale.ROOT);
    // Two errors in a word of three letters make another word.
    int maxErrors = Math.min(MAX_ERRORS, letters(plain) / 2);
    return known.stream().filter(word -> typingErrors(plain, word) <= maxErrors)
        .min(Comparator.comparingInt(word -> typingErrors(plain, word)))
        .or(() -> known.stream().filter(word -> letters(plain) > 1 && word.startsWith(plain)).findFirst());
  }

  private static int letters(String word) {
    return word.replace("-", "").length();
  }

  /** Counts letters that are missing, added, changed or swapped with their neighbour. */
  static int typingErrors(String typed, String candidate) {
    int[][] typingErrors = new int[typed.length() + 1][candidate.length() + 1];
    for (int i = 0; i <= typed.length(); i++) {
      for (int j = 0; j <= candidate.length(); j++) {
        typingErrors[i][j] = i == 0 || j == 0 ? i + j : minDistance(typingErrors, typed, candidate, i, j);
      }
    }
    return typingErrors[typed.length()][candidate.length()];
  }

  private static int minDistance(int[][] typingErrors, String typed, String candidate, int i, int j) {
    int changed = typingErrors[i - 1][j - 1] + (typed.charAt(i - 1) == candidate.charAt(j - 1) ? 0 : 1);
    int minDistance = Math.min(changed, Math.min(typingErrors[i - 1][j], typingErrors[i][j - 1]) + 1);
    boolean swapped = i > 1 && j > 1 && typed.charAt(i - 1) == candidate.charAt(j - 2)
        && typed.charAt(i - 2) == candidate.charAt(j - 1);
    return swapped ? Math.min(minDistance, typingErrors[i - 2][j - 2] + 1) : minDistance;
  }
}
