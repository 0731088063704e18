package io.swarmd.swarmd.check;

/**
 * A port that nodes reach each other at.
 *
 * @param purpose completes "needed for"
 * @param required false if this machine may never need it
 */
record Port(int number, boolean tcp, String purpose, boolean required) {

  Port(int number, boolean tcp, String purpose) {
    this(number, tcp, purpose, true);
  }

  /** @param text says what is wrong with the port, and ends before its number */
  Finding unusable(String subject, String text, String fix) {
    return new Finding(required ? Finding.Level.FAIL : Finding.Level.WARN, subject,
        text + " port " + this + ", needed for " + purpose, fix);
  }

  String protocol() {
    return tcp ? "tcp" : "udp";
  }

  @Override
  public String toString() {
    return number + "/" + protocol();
  }
}
