package io.swarmd.identity.external;

import com.google.protobuf.ByteString;
import io.swarmd.api.ExternalCA;
import io.swarmd.identity.certificate.Pem;
import java.util.List;

/** The external authorities in a cluster's spec, grouped by the root they sign with (identity sheet, section 10). */
public final class ListedAuthorities {

  private ListedAuthorities() {}

  /**
   * The URLs of the authorities that sign for a root.
   *
   * @param current the cluster's root; authorities that name no root sign for this one
   */
  public static List<String> urls(List<ExternalCA> listed, ByteString root, ByteString current) {
    ByteString wanted = plain(root);
    return listed.stream()
        .filter(external -> external.getProtocol() == ExternalCA.CAProtocol.CFSSL)
        .filter(external -> wanted.equals(plain(external.getCaCert().isEmpty() ? current : external.getCaCert())))
        .map(ExternalCA::getUrl).toList();
  }

  private static ByteString plain(ByteString text) {
    return ByteString.copyFrom(Pem.normalize(text.toByteArray()));
  }
}
