package io.swarmd.http.oauth;

/** What a provider issues for a login. A token that it did not issue is empty. */
public record Tokens(String idToken, String accessToken, String refreshToken) {

  /** Keeps the tokens out of logs. */
  @Override
  public String toString() {
    return "Tokens";
  }
}
