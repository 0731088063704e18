package io.swarmd.model.address;

/** IPv4 or IPv6. */
public enum AddressFamily {
  IPV4("IPv4"),
  IPV6("IPv6");

  private final String text;

  AddressFamily(String text) {
    this.text = text;
  }

  /** The name as users write it. */
  @Override
  public String toString() {
    return text;
  }
}
