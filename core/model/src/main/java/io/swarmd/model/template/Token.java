package io.swarmd.model.template;

/**
 * A token of a template.
 *
 * @param text as written, without the dot of a field and the quotes of a literal
 * @param at offset in the source
 * @param spaced whether white space precedes it, which separates operands
 */
record Token(Kind kind, String text, int at, boolean spaced) {

  /** The kind of a token. */
  enum Kind {
    /** Text between actions. */
    TEXT,
    OPEN, CLOSE, END_OF_TEMPLATE,
    WORD, FIELD, VARIABLE, DOT,
    /** In double quotes. */
    QUOTED,
    /** In back quotes. */
    RAW,
    CHARACTER, NUMBER,
    PIPE, DECLARE, ASSIGN, COMMA, LEFT, RIGHT
  }

  boolean is(Kind wanted) {
    return kind == wanted;
  }

  boolean isWord(String word) {
    return kind == Kind.WORD && text.equals(word);
  }

  /** The token as shown in messages. */
  String shown() {
    return switch (kind) {
      case END_OF_TEMPLATE -> "the end of the template";
      case CLOSE -> "the end of the action";
      case FIELD -> "\"." + Source.shown(text) + "\"";
      default -> "\"" + Source.shown(text) + "\"";
    };
  }
}
