package io.swarmd.interop.page;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.interop.Swarm;
import io.swarmd.web.Browser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Uses the web UI by the texts and labels that a person sees. Screenshots are written to {@code target/page}. */
public record WebUser(Browser browser, String origin) {

  private static final int ENTER = 13;
  private static final int PHONE_WIDTH = 390;

  /** An open dialog covers the page. */
  private static final String SCOPE = "(document.querySelector('dialog[open]') ?? document)";

  /** @param path follows {@code #/} */
  public WebUser opens(String path) {
    browser.open(origin + "/#/" + path);
    return this;
  }

  /** @param fragment of a one-time link */
  public WebUser opensLink(String fragment) {
    browser.open(origin + "/" + fragment);
    return sees("Overview");
  }

  public WebUser sees(String... texts) {
    return checks(text -> assertThat(text).contains(texts));
  }

  /** Waits until the visible text, with single spaces, passes. */
  public WebUser checks(Consumer<String> assertion) {
    await().atMost(Swarm.PATIENCE).ignoreException(IllegalStateException.class).untilAsserted(() -> {
      String text = browser.text().replaceAll("\\s+", " ");
      assertThat(text).doesNotContain("Page error");
      assertion.accept(text);
    });
    return this;
  }

  /** Of several with that text it takes the last, which is not in the sidebar. */
  public WebUser clicks(String text) {
    return act("a, button:enabled", "one.innerText.trim()", text, "found.click()");
  }

  public WebUser fills(String label, String value) {
    act("input, textarea", "(one.ariaLabel ?? one.labels[0].innerText.trim())", label, "found.focus(), found.select()");
    browser.type(value);
    return this;
  }

  public WebUser pressesEnter() {
    browser.press("Enter", ENTER);
    return this;
  }

  private WebUser act(String selector, String nameOfOne, String name, String action) {
    String script = "(found => Boolean(found) && (%s, true))([...%s.querySelectorAll('%s')].findLast(one => %s === %s))"
        .formatted(action, SCOPE, selector, nameOfOne, TextNode.valueOf(name));
    return checks(text -> assertThat(browser.evaluate(script).asBoolean()).as("%s in: %s", name, text).isTrue());
  }

  public List<String> texts(String selector) {
    return browser.evaluate("[...document.querySelectorAll('" + selector + "')].map(one => one.innerText.trim())")
        .valueStream().map(JsonNode::asText).toList();
  }

  /** The command that the open dialog shows. */
  public String command() {
    return await().until(() -> texts("dialog code"), found -> !found.isEmpty()).getFirst();
  }

  public void usesDesktop() {
    browser.size(1440, 900, false);
    browser.scheme("light");
  }

  public void usesPhone() {
    browser.size(PHONE_WIDTH, 844, true);
    browser.scheme("dark");
  }

  /** Asserts that axe-core finds no violation, and that nothing is wider than the window. */
  public WebUser audits(String screenshot) {
    try (InputStream axe = WebUser.class.getResourceAsStream("/axe.min.js")) {
      if (!browser.evaluate("'axe' in window").asBoolean()) {
        browser.evaluate(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
      }
      browser.screenshot(Files.createDirectories(Path.of("target", "page")).resolve(screenshot + ".png"), false);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    // The page redraws in animation frames. They are held back, as axe-core takes several to read it.
    assertThat(browser.evaluate("""
        (async () => {
          const [request, held] = [requestAnimationFrame, []];
          window.requestAnimationFrame = callback => held.push(callback);
          await new Promise(request);
          const {violations} = await axe.run({resultTypes: ['violations'], preload: false});
          window.requestAnimationFrame = request;
          held.forEach(callback => request(callback));
          return violations.map(one => `${one.id}: ${one.nodes[0].html} ${one.nodes[0].failureSummary}`);
        })()""")).as(screenshot).isEmpty();
    assertThat(browser.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth").asInt()).isZero();
    return this;
  }
}
