package io.swarmd.compose.yaml;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Replacement;
import io.swarmd.compose.yaml.Value.Reset;
import io.swarmd.compose.yaml.Value.Scalar;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Reads the documents of a YAML file. Anchors and {@code <<} are resolved. */
public final class YamlReader {

  /** Aliases of aliases can make a small file huge. */
  private static final int MAX_NODES = 500_000;
  private static final String MERGE = "<<";

  private final String file;
  private final List<Node> open = new ArrayList<>();
  private int nodes;

  private YamlReader(String file) {
    this.file = file;
  }

  /**
   * @param file the file name for messages
   * @param root receives non-fatal errors
   * @throws ComposeException if this is not YAML
   */
  public static List<Value> read(String text, String file, Attribute root) {
    YamlReader reader = new YamlReader(file);
    return YamlParser.parse(text, file).stream().map(document -> reader.value(document, reader.place(document), root)).toList();
  }

  private ComposeException failed(int line, String cause) {
    return new ComposeException(new Problem(new Place(file, line), "", cause));
  }

  private Place place(Node node) {
    return new Place(file, node.getStartMark().map(mark -> mark.getLine() + 1).orElse(0));
  }

  private Value value(Node node, Place place, Attribute at) {
    if (++nodes > MAX_NODES) {
      throw failed(place.line(), "the aliases in this file expand to more than " + MAX_NODES + " values");
    }
    String tag = node.getTag().getValue();
    if (tag.equals("!reset")) {
      return new Reset(place);
    }
    Value value = switch (node) {
      case ScalarNode scalar -> new Scalar(scalar(scalar, place, at), place);
      case SequenceNode list -> items(list, place, at);
      case MappingNode map -> fields(map, place, at);
      default -> throw failed(place.line(), "this alias has no anchor");
    };
    return tag.equals("!override") ? new Replacement(value) : value;
  }

  private Object scalar(ScalarNode node, Place place, Attribute at) {
    String text = node.getValue();
    at.report().count(place, text.length());
    Tag tag = node.getTag();
    if (tag.equals(Tag.STR)) {
      return text;
    }
    if (tag.equals(Tag.BINARY)) {
      try {
        return new String(Base64.getMimeDecoder().decode(text), StandardCharsets.UTF_8);
      } catch (IllegalArgumentException malformed) {
        at.error(place, "has the tag !!binary, but is not in Base64");
        return text;
      }
    }
    if (tag.getValue().startsWith("!") && !tag.getValue().equals("!override")) {
      at.warn(place, "the tag " + tag.getValue() + " is ignored: Compose knows !reset and !override");
    }
    if (tag.equals(YamlParser.PLAIN) && text.indexOf('\u00A0') >= 0 && YamlParser.NON_BREAKING_SPACE.matcher(text).find()) {
      at.error(place(node), YamlParser.PASTED);
    }
    return tag.getValue().startsWith("!") && !node.isPlain() ? text : PlainScalar.read(text);
  }

  private Items items(SequenceNode list, Place place, Attribute at) {
    enter(list, place);
    List<Value> items = new ArrayList<>(list.getValue().size());
    for (Node item : list.getValue()) {
      items.add(value(item, place(item), at.item(items.size())));
    }
    open.removeLast();
    return new Items(items, place);
  }

  private Fields fields(MappingNode map, Place place, Attribute at) {
    enter(map, place);
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    List<Node> merged = List.of();
    for (NodeTuple entry : map.getValue()) {
      Place key = place(entry.getKeyNode());
      String name = name(entry.getKeyNode(), key, at);
      if (name == null) {
        continue;
      }
      if (name.equals(MERGE) && ((ScalarNode) entry.getKeyNode()).isPlain()) {
        if (!merged.isEmpty()) {
          at.error(key, "<< appears twice: write one list, as <<: [*a, *b]");
        }
        merged = entry.getValueNode() instanceof SequenceNode several ? several.getValue() : List.of(entry.getValueNode());
        continue;
      }
      Value earlier = fields.get(name);
      if (earlier != null) {
        at.child(name).error(key, "is also defined in line " + earlier.place().line() + ": remove one of them");
      }
      fields.put(name, value(entry.getValueNode(), key, at.child(name)));
    }
    for (Node more : merged) {
      if (value(more, place(more), at) instanceof Fields other) {
        other.fields().forEach(fields::putIfAbsent);
      } else {
        at.error(place, "<< takes aliases of maps, as <<: *defaults");
      }
    }
    open.removeLast();
    return new Fields(fields, place);
  }

  private void enter(Node node, Place place) {
    for (Node outer : open) {
      if (outer == node) {
        throw failed(place.line(), "this holds an alias of itself");
      }
    }
    if (open.size() >= YamlParser.MAX_DEPTH) {
      throw failed(place.line(), YamlParser.TOO_DEEP);
    }
    open.add(node);
  }

  /** Returns the key. Reports an error and returns null if it is not a string. */
  private String name(Node key, Place place, Attribute at) {
    Object name = key instanceof ScalarNode scalar ? scalar(scalar, place, at) : key;
    if (name instanceof String text) {
      return text;
    }
    at.error(place, name instanceof Node ? "has a name that is a list or a map"
        : "has the name " + name + ", which is not a string: write it in quotes");
    return null;
  }
}
