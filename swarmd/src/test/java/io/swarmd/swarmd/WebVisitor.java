package io.swarmd.swarmd;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.http.oauth.CodeFlow;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A user with a browser that runs no scripts, who follows redirects and submits each form of a provider. */
final class WebVisitor implements AutoCloseable {

  private static final Pattern FORM = Pattern.compile("<form[^>]* action=\"([^\"]+)\"");
  private static final Pattern HIDDEN = Pattern.compile("<input type=\"hidden\"[^>]* name=\"(\\w+)\" value=\"([^\"]*)\"");
  private static final int MAX_PAGES = 15;

  private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  /** Java's own store would withhold secure cookies from a loopback address, which browsers do not. */
  private final Map<String, String> cookies = new HashMap<>();
  private final String name;
  private String key = "";

  /** @param name also the password */
  WebVisitor(String name) {
    this.name = name;
  }

  /** Returns the first page without a form. */
  HttpResponse<String> visit(String link) throws IOException, InterruptedException {
    HttpResponse<String> page = send(HttpRequest.newBuilder(URI.create(link)));
    for (int pages = 0; pages < MAX_PAGES; pages++) {
      Optional<String> location = page.headers().firstValue("Location");
      Matcher form = FORM.matcher(page.body());
      if (location.isPresent()) {
        page = send(HttpRequest.newBuilder(page.uri().resolve(location.get())));
      } else if (form.find()) {
        page = send(HttpRequest.newBuilder(page.uri().resolve(form.group(1).replace("&amp;", "&")))
            .header("Content-Type", "application/x-www-form-urlencoded").POST(BodyPublishers.ofString(fields(page.body()))));
      } else {
        return page;
      }
    }
    throw new AssertionError("the pages do not end: " + page.body());
  }

  private String fields(String page) {
    StringBuilder fields = new StringBuilder("accept=yes&username=" + name + "&password=" + name);
    HIDDEN.matcher(page).results().forEach(hidden -> fields.append('&').append(hidden.group(1)).append('=')
        .append(URLEncoder.encode(hidden.group(2), StandardCharsets.UTF_8)));
    return fields.toString();
  }

  /** Does what the script of the web UI does, and returns the last response. */
  HttpResponse<String> logInAt(String page) throws IOException, InterruptedException {
    JsonMapper json = new JsonMapper();
    String link = json.readTree(post(page + "api/login/begin", Map.of("redirect", page)).body()).path("url").asText();
    Map<String, String> response = CodeFlow.parseQuery(visit(link).uri().getRawQuery());
    response.put("redirect", page);
    HttpResponse<String> finished = post(page + "api/login/finish", response);
    key = json.readTree(finished.body()).path("key").asText();
    return finished;
  }

  /** Does what the script of the web UI does with a one-time link. */
  HttpResponse<String> openLink(String link) throws IOException, InterruptedException {
    String[] pageAndSecret = link.split("#link=", 2);
    HttpResponse<String> response = post(pageAndSecret[0] + "api/login/link", Map.of("secret", pageAndSecret[1]));
    key = new JsonMapper().readTree(response.body()).path("key").asText();
    return response;
  }

  /** A request in the session of the web UI. */
  HttpResponse<String> get(String url) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(URI.create(url + "?key=" + key)));
  }

  /** The status of a request in the session of the web UI. */
  int statusAt(String page) throws IOException, InterruptedException {
    return get(page + "api/admitted").statusCode();
  }

  /** The lines of an open page's stream. */
  Stream<String> streamAt(String page) throws IOException, InterruptedException {
    return client.send(withCookies(HttpRequest.newBuilder(URI.create(page + "api/live?key=" + key))), BodyHandlers.ofLines())
        .body();
  }

  private HttpResponse<String> post(String url, Map<String, String> json) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(URI.create(url)).header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString(new JsonMapper().writeValueAsString(json))));
  }

  private HttpRequest withCookies(HttpRequest.Builder request) {
    return request.header("Cookie", String.join("; ", cookies.values())).build();
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> response = client.send(withCookies(request), BodyHandlers.ofString());
    for (String header : response.headers().allValues("Set-Cookie")) {
      String cookie = header.split(";", 2)[0];
      cookies.put(cookie.split("=", 2)[0], cookie);
    }
    return response;
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
