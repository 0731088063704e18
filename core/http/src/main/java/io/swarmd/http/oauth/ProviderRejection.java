package io.swarmd.http.oauth;

import io.swarmd.api.v1.LoginProvider;
import io.swarmd.http.OutboundClient;

/** An error code with which a provider rejects a request (RFC 6749, 4.1.2.1 and 5.2). The message is for users. */
public final class ProviderRejection extends Exception {

  private static final long serialVersionUID = 1;

  private final String code;
  private final String detail;

  public ProviderRejection(LoginProvider provider, String code, String description) {
    super("the provider rejects the login: " + OutboundClient.shown(code) + detail(description) + advice(provider, code));
    this.code = code;
    this.detail = detail(description);
  }

  private static String detail(String description) {
    return description.isEmpty() ? "" : " (" + OutboundClient.shown(description) + ")";
  }

  private static String advice(LoginProvider provider, String code) {
    if (!code.equals("invalid_scope")) {
      return "";
    }
    return ": set oidc.scopes in the policy to the scopes that the client " + provider.getClientId() + " has; requested: "
        + String.join(", ", provider.getScopesList());
  }

  /** Such as {@code invalid_grant}. */
  public String code() {
    return code;
  }

  /** The provider's description in parentheses, after a space; empty without one. */
  public String detail() {
    return detail;
  }
}
