package io.swarmd.dockerapi.member;

import io.swarmd.dockerapi.http.ApiVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.stream.Stream;

/**
 * A member of an object in the Engine API, read from the tables in the test resources.
 *
 * @param path the names from the top-level object on; list elements have none
 * @param kind a type that the tables define
 * @param since the minor version of the API that added it
 * @param until the last minor version that has it
 */
public record ApiMember(List<String> path, String kind, int since, int until) {

  private static final int OLDEST = ApiVersion.OLDEST.minor();
  private static final int NEWEST = ApiVersion.NEWEST.minor();
  private static final Map<String, List<Line>> TABLES = new HashMap<>();

  static {
    read("requests");
    read("answers");
  }

  /** A line of a table; deeper ones belong to the line above with less indentation. */
  private record Line(int depth, String name, String kind, int since, int until) {}

  private static void read(String table) {
    List<Line> members = new ArrayList<>();
    try (Scanner text = new Scanner(ApiMember.class.getResourceAsStream("/members/" + table + ".txt"))) {
      while (text.hasNextLine()) {
        String line = text.nextLine();
        String[] words = line.strip().split(" ");
        int depth = (line.length() - line.stripLeading().length()) / 2;
        if (line.startsWith("#")) {
          continue;
        }
        if (depth == 0) {
          members = new ArrayList<>();
          TABLES.put(line, members);
        } else {
          members.add(new Line(depth, words[0], words.length > 1 ? words[1] : "",
              words.length > 2 ? Integer.parseInt(words[2]) : OLDEST,
              words.length > 3 ? Integer.parseInt(words[3]) - 1 : NEWEST));
        }
      }
    }
  }

  /** Returns all members of an object, including nested ones after their parent. */
  public static List<ApiMember> of(String object) {
    return members(object, List.of(), OLDEST);
  }

  /** @param object optionally with a member after a dot, to return only that one's members */
  private static List<ApiMember> members(String object, List<String> above, int since) {
    String[] names = object.split("\\.");
    List<Line> lines = TABLES.get(names[0]);
    if (names.length > 1) {
      int start = lines.stream().map(Line::name).toList().indexOf(names[1]);
      return members(lines.stream().skip(start + 1).takeWhile(line -> line.depth > lines.get(start).depth)
          .map(line -> new Line(line.depth - lines.get(start).depth, line.name, line.kind, line.since, line.until)).toList(),
          above, since);
    }
    return members(lines, above, since);
  }

  private static List<ApiMember> members(List<Line> lines, List<String> above, int since) {
    List<ApiMember> members = new ArrayList<>();
    List<ApiMember> path = new ArrayList<>();
    for (Line line : lines) {
      path.subList(line.depth - 1, path.size()).clear();
      List<String> here = path.isEmpty() ? above : path.getLast().path;
      int known = Math.max(line.since, path.isEmpty() ? since : path.getLast().since);
      if (line.name.startsWith("@")) {
        members.addAll(members(line.name.substring(1), here, known));
      } else {
        path.add(new ApiMember(Stream.concat(here.stream(), Stream.of(line.name)).toList(), line.kind, known,
            Math.min(line.until, path.isEmpty() ? NEWEST : path.getLast().until)));
        members.add(path.getLast());
      }
    }
    return members;
  }

  public String name() {
    return path.getLast();
  }

  /** Whether zero differs from a missing value. */
  boolean isOptional() {
    return kind.endsWith("?");
  }

  @Override
  public String toString() {
    return String.join(".", path);
  }
}
