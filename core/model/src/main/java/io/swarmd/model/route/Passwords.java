package io.swarmd.model.route;

import io.swarmd.model.digest.Sha256;
import io.swarmd.model.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;

/**
 * The content of a {@code users=} secret: lines {@code name:password}, or those of an htpasswd file. Exception messages
 * continue a sentence that begins with the secret's name, and have nothing of its content. Pure.
 *
 * @param logins for each plain password, the digest of the header that a client sends for it
 * @param hashedUsers lines {@code name:hash}
 */
public record Passwords(List<String> logins, List<String> hashedUsers) {

  private static final int MAX_USERS = 1000;
  private static final Pattern HASH_PREFIX = Pattern.compile("\\$(apr1|2[aby]?|[156])\\$|\\{SHA}");

  /** The work is limited to about a second, as anybody can cause it with a wrong password. */
  private static final Pattern HASH = Pattern.compile(String.join("|",
      "\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./\\p{Alnum}]{53}",
      "\\$(apr1|1)\\$[./\\p{Alnum}]{1,8}\\$[./\\p{Alnum}]{22}",
      "\\$5\\$(rounds=[1-9]\\d{3,5}\\$)?[./\\p{Alnum}]{1,16}\\$[./\\p{Alnum}]{43}",
      "\\$6\\$(rounds=[1-9]\\d{3,5}\\$)?[./\\p{Alnum}]{1,16}\\$[./\\p{Alnum}]{86}",
      "\\{SHA}[+/\\p{Alnum}]{27}="));

  /** Other schemes, dollar signs doubled for Compose, and the lines of htdigest. */
  private static final Pattern OTHER_HASH = Pattern.compile("(\\$+[\\w-]+\\$|\\{[\\w-]+}).{20,}|[^:]+:\\p{XDigit}{32}");

  /** Many real passwords of 13 characters match too. */
  private static final Pattern DES_HASH = Pattern.compile("[./\\p{Alnum}]{12}[.26AEIMQUYcgkosw]");

  /**
   * Reads a secret that a route already uses. A line with an unsupported hash admits nobody.
   *
   * @throws IllegalArgumentException if a line is invalid, or there is none
   */
  public static Passwords read(byte[] data) {
    List<String> logins = new ArrayList<>();
    List<String> hashedUsers = new ArrayList<>();
    forEachUser(data, (line, number) -> {
      if (HASH_PREFIX.matcher(password(line)).lookingAt()) {
        Route.require(isHashed(line), "has an invalid hash in line " + number
            + ": create it with \"htpasswd -nB NAME\", with a cost of at most 14");
        hashedUsers.add(line);
      } else if (!OTHER_HASH.matcher(password(line)).matches()) {
        logins.add(digest(line));
      }
    });
    int users = logins.size() + hashedUsers.size();
    Route.require(users > 0 && users <= MAX_USERS, "needs 1 to " + MAX_USERS + " lines name:password, and has " + users);
    return new Passwords(List.copyOf(logins), List.copyOf(hashedUsers));
  }

  /**
   * Checks a secret before a route gets it.
   *
   * @throws IllegalArgumentException as {@link #read} does, and for a password that looks like an unsupported hash
   */
  public static void check(byte[] data) {
    forEachUser(data, (line, number) -> {
      String password = password(line);
      boolean looksHashed = OTHER_HASH.matcher(password).matches() || DES_HASH.matcher(password).matches();
      Route.require(!looksHashed || HASH_PREFIX.matcher(password).lookingAt(),
          "has what looks like an unsupported hash in line " + number + ": create the line with \"htpasswd -nB NAME\"");
    });
    var _ = read(data);
  }

  private static void forEachUser(byte[] data, ObjIntConsumer<String> lineAndNumber) {
    List<String> lines = SavedText.of(data).lines().map(String::strip).toList();
    for (int number = 1; number <= lines.size(); number++) {
      String line = lines.get(number - 1);
      if (!line.isEmpty() && !line.startsWith("#")) {
        Route.require(line.matches("[^:]+:.+"), "is not name:password in line " + number);
        lineAndNumber.accept(line, number);
      }
    }
  }

  /** Whether the line has a name, and a hash that proxies can verify. */
  public static boolean isHashed(String line) {
    return line.indexOf(':') > 0 && HASH.matcher(password(line)).matches();
  }

  private static String password(String line) {
    return line.substring(line.indexOf(':') + 1);
  }

  private static String digest(String line) {
    return Sha256.hex("Basic " + Base64.getEncoder().encodeToString(line.getBytes(StandardCharsets.UTF_8)))
        .toUpperCase(Locale.ROOT);
  }
}
