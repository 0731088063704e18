package io.swarmd.testtools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The endpoints of the Engine API that the manual lists, such as {@code GET /services/{id}}. */
public final class DocumentedEndpoints {

  private static final String PAGE = "docs/reference/engine/calls-and-errors.md";
  private static final Pattern ENDPOINT = Pattern.compile("`((?:GET|HEAD|POST|PUT|DELETE) /[^`]*)`");

  private DocumentedEndpoints() {}

  /** @param root the top directory of some release's sources */
  public static List<String> of(Path root) throws IOException {
    return ENDPOINT.matcher(Files.readString(root.resolve(PAGE))).results().map(found -> found.group(1)).distinct().toList();
  }

  /** A request line for each endpoint of this checkout. None of the responses is an endless stream. */
  public static List<String> requests() throws IOException {
    return of(Checkout.ROOT).stream().map(endpoint -> endpoint.replaceAll("\\{\\w+}", "one"))
        .map(request -> request.equals("GET /events") ? request + "?until=1" : request).toList();
  }
}
