package io.swarmd.interop.applications;

/**
 * A response of an application.
 *
 * @param status 0 if there was no response; the body then has the error
 * @param release the value of {@code RELEASE} in the task that has responded
 */
public record Page(int status, String release, String body) {

  /** Makes curl print what {@link #parse} needs after the body. */
  static final String CURL_FORMAT = "\n%{http_code} %header{x-release}";

  static Page parse(String output) {
    int lastLine = output.lastIndexOf('\n');
    String[] fields = output.substring(lastLine + 1).split(" ", 2);
    return new Page(Integer.parseInt(fields[0]), fields[1].strip(), output.substring(0, lastLine));
  }
}
