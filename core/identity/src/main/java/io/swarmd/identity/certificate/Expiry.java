package io.swarmd.identity.certificate;

/** Whether a certificate that has expired, or is not valid yet, is accepted. */
public enum Expiry {

  /** The default. */
  REFUSED,

  /** For a certificate that only serves to obtain the next one. */
  ALLOWED
}
