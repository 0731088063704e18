package io.swarmd.model.template;

/** An error in a template or in its use of the data; the message is one line that names the position. */
public final class TemplateFault extends IllegalArgumentException {

  TemplateFault(String message) {
    super(message);
  }
}
