package io.swarmd.identity.external;

/** A certificate to be signed by an external authority. */
public sealed interface SigningOrder permits NodeOrder, CrossSigningOrder {

  /** The certificate signing request as PEM text. */
  byte[] requestPem();
}
