package io.swarmd.store.traefik;

import static io.swarmd.store.traefik.TraefikSettings.unsupported;

import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a router's rule of {@code Host}, {@code PathPrefix}, {@code &&}, {@code ||} and parentheses. */
final class TraefikRule {

  private static final int MAX_RULE_LENGTH = 2000;
  private static final int MAX_DEPTH = 10;
  private static final Pattern CALL = Pattern.compile("(\\w++)\\s*+\\(([^()]*+)\\)");
  private static final Pattern QUOTED = Pattern.compile("`([^`]*+)`|\"([^\"]*+)\"");

  /** An empty part is unconstrained. */
  record Match(String host, String path) {

    Match and(Match other) {
      if ((!host.isEmpty() && !other.host.isEmpty()) || (!path.isEmpty() && !other.path.isEmpty())) {
        throw unsupported("a rule that needs two hosts or paths at once");
      }
      return new Match(host + other.host, path + other.path);
    }
  }

  private String rest;

  TraefikRule(String text) {
    this.rest = text;
  }

  List<Match> matches() {
    if (rest.length() > MAX_RULE_LENGTH) {
      throw unsupported("a rule of more than " + MAX_RULE_LENGTH + " characters");
    }
    List<Match> all = parseOr(0);
    if (!rest.isBlank() || all.stream().anyMatch(match -> match.host().isEmpty())) {
      throw unsupported(rest.isBlank() ? "a rule without Host" : "the rule at " + rest.strip());
    }
    return all;
  }

  private boolean consume(String word) {
    rest = rest.stripLeading();
    boolean found = rest.startsWith(word);
    rest = found ? rest.substring(word.length()) : rest;
    return found;
  }

  private List<Match> parseOr(int depth) {
    List<Match> all = new ArrayList<>(parseAnd(depth));
    while (consume("||")) {
      all.addAll(parseAnd(depth));
    }
    return all;
  }

  private List<Match> parseAnd(int depth) {
    List<Match> all = parseTerm(depth);
    while (consume("&&")) {
      List<Match> more = parseTerm(depth);
      if (all.size() * more.size() > Route.MAX_ROUTES_PER_SERVICE) {
        throw unsupported("a rule for more than " + Route.MAX_ROUTES_PER_SERVICE + " routes");
      }
      all = all.stream().flatMap(one -> more.stream().map(one::and)).toList();
    }
    return all;
  }

  private List<Match> parseTerm(int depth) {
    if (depth < MAX_DEPTH && consume("(")) {
      List<Match> inner = parseOr(depth + 1);
      if (!consume(")")) {
        throw unsupported("a rule without its closing parenthesis");
      }
      return inner;
    }
    Matcher call = CALL.matcher(rest);
    if (!call.lookingAt() || !List.of("Host", "PathPrefix").contains(call.group(1))) {
      throw unsupported(rest.isEmpty() ? "a rule without Host" : "the rule at " + rest);
    }
    boolean isHost = call.group(1).equals("Host");
    List<Match> found = QUOTED.matcher(call.group(2)).results().map(word -> word.group(word.group(1) != null ? 1 : 2))
        .map(text -> isHost ? new Match(HostNames.parse(text), "") : new Match("", Route.path(text))).toList();
    if (found.isEmpty()) {
      throw unsupported("the rule at " + rest);
    }
    rest = rest.substring(call.end());
    return found;
  }
}
