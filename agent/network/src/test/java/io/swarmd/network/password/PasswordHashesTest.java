package io.swarmd.network.password;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.route.Passwords;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordHashesTest {

  private static final String PASSWORD = "t\u00eba:1";

  /** Written by htpasswd 2.4, and the last by OpenSSL. */
  @ParameterizedTest
  @ValueSource(strings = {"$apr1$LJqgzUfl$wzKtaVnAzMfN5y8DOdssC/", "$2y$05$xnhBHCog9LOyHGN7RPxdT.8qnGZ5nIr6ZjZxvzeqIrc8Sa1DwYgvq",
      "{SHA}mKVD6hreJ59IoaTixveowdbFQiE=", "$5$gg3JtEkKVfVIuAA8$uxNGfdNoJK9kBWcmb/YiQ6ty.JbGPonmiSpF1oQIEZ.",
      "$6$e9232vxSP2IQm.MZ$A/6.krRmgLqf9d8nFlrnTagASPoXIAu.PG.4Y4N6jZfBcXg2hj5WTm9DP/XkRVHt6kHgViZ.xXfmBE.Z1ogC0.",
      "$1$.n3QjQrT$Ib0Ma/Ph9X3xojnat/R5u/"})
  void matchesOnlyItsPassword(String hash) {
    assertThat(Passwords.read(("ann:" + hash + "\r\n").getBytes(StandardCharsets.UTF_16)))
        .isEqualTo(new Passwords(List.of(), List.of("ann:" + hash)));
    assertThat(List.of(PASSWORD, "", "tea:1", hash, "x".repeat(30_000)))
        .filteredOn(password -> PasswordHashes.matches(hash, password.getBytes(StandardCharsets.UTF_8)))
        .containsExactly(PASSWORD);
  }
}
