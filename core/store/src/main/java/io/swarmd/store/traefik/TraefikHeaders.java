package io.swarmd.store.traefik;

import io.swarmd.model.route.Header;
import java.util.Map;
import java.util.TreeMap;

/** Translates Traefik's middleware {@code headers}. Pure. */
final class TraefikHeaders {

  private static final String REQUEST = "customrequestheaders";
  private static final String RESPONSE = "customresponseheaders";

  private static final Map<String, Header> SWITCHES = new TreeMap<>(Map.of(
      "framedeny", new Header("x-frame-options", "DENY"),
      "contenttypenosniff", new Header("x-content-type-options", "nosniff"),
      "browserxssfilter", new Header("x-xss-protection", "1; mode=block")));

  private static final Map<String, String> NAMES = new TreeMap<>(Map.of(
      "customframeoptionsvalue", "x-frame-options",
      "custombrowserxssvalue", "x-xss-protection",
      "contentsecuritypolicy", "content-security-policy",
      "contentsecuritypolicyreportonly", "content-security-policy-report-only",
      "referrerpolicy", "referrer-policy",
      "permissionspolicy", "permissions-policy",
      "featurepolicy", "feature-policy"));

  /** The supported settings, as a regular expression. */
  static final String KEYS = String.join("|", String.join("|", SWITCHES.keySet()), String.join("|", NAMES.keySet()),
      "(" + REQUEST + "|" + RESPONSE + "|sslproxyheaders)\\..+",
      "sts(seconds|includesubdomains|preload)|forcestsheader|sslredirect|hostsproxyheaders");

  private TraefikHeaders() {}

  static Map<String, String> ofRequests(TraefikSettings settings) {
    return settings.below(REQUEST).values();
  }

  static Map<String, String> ofResponses(TraefikSettings settings) {
    Map<String, String> headers = new TreeMap<>(settings.below(RESPONSE).values());
    SWITCHES.keySet().stream().filter(settings::isOn).map(SWITCHES::get).forEach(one -> headers.put(one.name(), one.value()));
    NAMES.keySet().stream().filter(key -> !settings.text(key).isEmpty())
        .forEach(key -> headers.put(NAMES.get(key), settings.text(key)));
    if (!settings.text("stsseconds").isEmpty()) {
      headers.put("strict-transport-security", "max-age=" + settings.text("stsseconds")
          + (settings.isOn("stsincludesubdomains") ? "; includeSubDomains" : "")
          + (settings.isOn("stspreload") ? "; preload" : ""));
    }
    return headers;
  }
}
