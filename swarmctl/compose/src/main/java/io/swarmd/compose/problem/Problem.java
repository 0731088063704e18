package io.swarmd.compose.problem;

/**
 * An error or a warning about the user's files.
 *
 * @param attribute such as {@code services.web.ports[0]}; empty where it is about a file
 * @param text the cause, and what to write instead; continues the sentence that the attribute begins
 */
public record Problem(Place place, String attribute, String text) {

  /** As users see it: {@code compose.yaml:5: services.web.hostname must be a string: write "1" in quotes}. */
  @Override
  public String toString() {
    return place + ": " + (attribute.isEmpty() ? "" : attribute + " ") + text;
  }
}
