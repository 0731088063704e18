package io.swarmd.identity.certificate;

/** Whether an expired certificate is accepted at the start. */
public enum Expiry {

  /** The default. */
  REFUSED,

  /**
   * For a manager that continues alone and can therefore sign a new certificate itself (identity sheet, 13, "Force new cluster").
   */
  ALLOWED
}
