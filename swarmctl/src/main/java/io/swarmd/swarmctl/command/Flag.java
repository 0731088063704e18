package io.swarmd.swarmctl.command;

import java.util.Arrays;
import java.util.List;

/**
 * A flag of a command.
 *
 * @param name with its dashes
 * @param shorthand with its dash; empty for none
 * @param shownDefault the default in the help; empty for none
 * @param values suggested values; empty if any are allowed
 */
public record Flag(String name, String shorthand, Kind kind, String shownDefault, String help, List<String> values) {

  public enum Kind { TEXT, LIST, SWITCH, UNSIGNED, SIGNED, SPAN }

  public Flag(String name, String shorthand, Kind kind, String shownDefault, String help) {
    this(name, shorthand, kind, shownDefault, help, List.of());
  }

  public static Flag text(String name, String help) {
    return new Flag(name, "", Kind.TEXT, "", help);
  }

  public static Flag text(String name, String shownDefault, String help) {
    return new Flag(name, "", Kind.TEXT, shownDefault, help);
  }

  /** A list of comma-separated values; the flag can be repeated. */
  public static Flag list(String name, String help) {
    return new Flag(name, "", Kind.LIST, "", help);
  }

  public static Flag toggle(String name, String help) {
    return new Flag(name, "", Kind.SWITCH, "", help);
  }

  public static Flag toggle(String name, String shorthand, String help) {
    return new Flag(name, shorthand, Kind.SWITCH, "", help);
  }

  public static Flag unsigned(String name, String shownDefault, String help) {
    return new Flag(name, "", Kind.UNSIGNED, shownDefault, help);
  }

  public static Flag signed(String name, String shownDefault, String help) {
    return new Flag(name, "", Kind.SIGNED, shownDefault, help);
  }

  public static Flag span(String name, String shownDefault, String help) {
    return new Flag(name, "", Kind.SPAN, shownDefault, help);
  }

  @SafeVarargs
  public static List<Flag> together(List<Flag>... lists) {
    return Arrays.stream(lists).flatMap(List::stream).toList();
  }

  /** Returns the flag with a short name. */
  public Flag shorthand(String letter) {
    return new Flag(name, letter, kind, shownDefault, help, values);
  }

  /** Creates the error for an invalid value. */
  public UsageException refusal(String value, String fault) {
    String fullName = shorthand.isEmpty() ? name : shorthand + ", " + name;
    return new UsageException("invalid argument \"" + value + "\" for \"" + fullName + "\" flag: " + fault);
  }

  /** Returns the flag with values for completion. */
  public Flag oneOf(String... choice) {
    return new Flag(name, shorthand, kind, shownDefault, help, List.of(choice));
  }

  /** Whether the value is free text, which is used with all its blanks. */
  boolean isFreeText() {
    return kind == Kind.TEXT || kind == Kind.LIST;
  }

  /** Whether the flag needs no value; one can follow after an equals sign. */
  public boolean isSwitch() {
    return kind == Kind.SWITCH;
  }
}
