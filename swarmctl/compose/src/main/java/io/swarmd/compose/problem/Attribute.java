package io.swarmd.compose.problem;

/** The attribute being checked, with the report that collects its problems. */
public final class Attribute {

  private final Attribute parent;
  private final String name;
  private final Report report;

  private Attribute(Attribute parent, String name, Report report) {
    this.parent = parent;
    this.name = name;
    this.report = report;
  }

  /** The whole file. */
  public static Attribute root(Report report) {
    return new Attribute(null, "", report);
  }

  public Attribute child(String child) {
    return new Attribute(this, child, report);
  }

  public Attribute item(int index) {
    return new Attribute(this, "[" + index + "]", report);
  }

  /** The attribute's own name, without its parents. */
  public String name() {
    return name;
  }

  public Report report() {
    return report;
  }

  public void error(Place place, String text) {
    report.error(new Problem(place, toString(), text));
  }

  public void warn(Place place, String text) {
    report.warn(new Problem(place, toString(), text));
  }

  /** Such as {@code services.web.ports[0]}. */
  @Override
  public String toString() {
    if (parent == null) {
      return name;
    }
    String before = parent.toString();
    return before.isEmpty() || name.startsWith("[") ? before + name : before + "." + name;
  }
}
