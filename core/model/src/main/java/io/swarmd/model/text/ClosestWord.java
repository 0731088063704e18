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
    int most = Math.min(MAX_ERRORS, letters(plain) / 2);
    return known.stream().filter(word -> typingErrors(plain, word) <= most)
        .min(Comparator.comparingInt(word -> typingErrors(plain, word)))
        .or(() -> known.stream().filter(word -> letters(plain) > 1 && word.startsWith(plain)).findFirst());
  }

  private static int letters(String word) {
    return word.replace("-", "").length();
  }

  /** Counts letters that are missing, added, changed or swapped with their neighbour. */
  static int typingErrors(String typed, String meant) {
    int[][] typingErrors = new int[typed.length() + 1][meant.length() + 1];
    for (int i = 0; i <= typed.length(); i++) {
      for (int j = 0; j <= meant.length(); j++) {
        typingErrors[i][j] = i == 0 || j == 0 ? i + j : fewest(typingErrors, typed, meant, i, j);
      }
    }
    return typingErrors[typed.length()][meant.length()];
  }

  private static int fewest(int[][] typingErrors, String typed, String meant, int i, int j) {
    int changed = typingErrors[i - 1][j - 1] + (typed.charAt(i - 1) == meant.charAt(j - 1) ? 0 : 1);
    int fewest = Math.min(changed, Math.min(typingErrors[i - 1][j], typingErrors[i][j - 1]) + 1);
    boolean swapped = i > 1 && j > 1 && typed.charAt(i - 1) == meant.charAt(j - 2)
        && typed.charAt(i - 2) == meant.charAt(j - 1);
    return swapped ? Math.min(fewest, typingErrors[i - 2][j - 2] + 1) : fewest;
  }
}
