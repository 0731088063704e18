package io.swarmd.interop.differential;

import static io.swarmd.interop.differential.ApiCall.Role.MANAGER;
import static io.swarmd.interop.differential.ApiCall.Role.WORKER;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Creates, reads, updates and removes services without tasks, networks, secrets and configs. The calls share a few names, so
 * many of them meet objects that are missing, exist already, or are in use.
 */
public final class ObjectCalls {

  /** In an order in which they can be removed. */
  private static final List<String> KINDS = List.of("services", "networks", "secrets", "configs");
  private static final int NAMES = 2;
  private static final List<String> SERVICE_OPTIONS = Resources.lines("service-options.txt");
  private static final List<String> NETWORK_OPTIONS = List.of("'Attachable':true", "'Internal':true", "'Options':{'a':'b'}");

  private final Comparison comparison;
  private final String image;

  public ObjectCalls(Comparison comparison, String image) {
    this.comparison = comparison;
    this.image = image;
  }

  /** Sends every service option in an update, and then the calls of {@code calls.txt}. */
  public void runFixed() {
    KINDS.forEach(kind -> comparison.compare(MANAGER.post("/" + kind + "/create", spec(kind, 0, List.of()))));
    for (String option : SERVICE_OPTIONS) {
      comparison.compare(MANAGER.post("/services/services-0/update?version=<version>", spec("services", 0, List.of(option))));
      comparison.compare(MANAGER.get("/services/services-0"));
    }
    for (String line : Resources.lines("calls.txt")) {
      String[] words = line.replace("IMAGE", image).split(" ", 4);
      comparison.compare(new ApiCall(ApiCall.Role.valueOf(words[0]), words[1], words[2], words.length > 3 ? words[3] : ""));
    }
    // The installed Engine may run beside swarmd's manager, and another one as Docker's.
    comparison.compare(MANAGER.get("/nodes/<manager>"), "/(?!Description/Engine)");
    // dockerode repeats the spec in the query.
    comparison.compare(MANAGER.get("/secrets/secrets-0?spec=" + "x".repeat(200 << 10)));
  }

  public void runRandom(long seed, int calls) {
    Random random = new Random(seed);
    for (int count = 0; count < calls; count++) {
      String kind = random.nextInt(3) == 0 ? "services" : pick(random, KINDS);
      int number = random.nextInt(NAMES);
      ApiCall call = randomCall(random, kind, number);
      comparison.compare(call);
      if (call.method().equals("POST")) {
        comparison.compare(MANAGER.get("/" + kind + "/" + kind + "-" + number));
      }
    }
  }

  private ApiCall randomCall(Random random, String kind, int number) {
    ApiCall.Role role = random.nextInt(8) == 0 ? WORKER : MANAGER;
    String name = kind + "-" + number;
    String path = "/" + kind + "/" + pick(random, List.of(name, name, "<" + name + ">"));
    String spec = spec(kind, number, randomOptions(random, kind));
    String filter = pick(random, List.of("'label':['compared']", "'label':['compared','tier=1']", "'name':['" + name + "']",
        "'id':['<" + name + ">']", "'colour':['red']"));
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> role.post("/" + kind + "/create", spec);
      case 3, 4 -> kind.equals("networks") ? role.get(path + "?verbose=1") : role.post(path + "/update?version=<version>", spec);
      case 5 -> role.delete(path);
      case 6, 7 -> role.get("/" + kind + "?status=" + random.nextBoolean() + "&filters={" + filter + "}");
      default -> role.get(path + "?insertDefaults=" + random.nextBoolean());
    };
  }

  private static List<String> randomOptions(Random random, String kind) {
    String label = "'Labels':{'tier':'" + random.nextInt(2) + "'}";
    return switch (kind) {
      case "services" -> Stream.concat(Stream.of(label), Stream.generate(() -> pick(random, SERVICE_OPTIONS)).limit(4)).toList();
      case "networks" -> List.of(label, pick(random, NETWORK_OPTIONS));
      default -> List.of(label);
    };
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String spec(String kind, int number, List<String> options) {
    String required = switch (kind) {
      case "services" -> "'Mode':{'Replicated':{'Replicas':0}},'TaskTemplate':{'ContainerSpec':{'Image':'" + image + "'}}";
      case "networks" -> "'Driver':'overlay','CheckDuplicate':true,'IPAM':{'Config':[{'Subnet':'10.77." + number + ".0/24'}]}";
      default -> "'Data':'ZGF0YQ=='";
    };
    ObjectNode spec = Json.MAPPER.createObjectNode().put("Name", kind + "-" + number);
    Stream.concat(Stream.of(required, "'Labels':{'compared':''}"), options.stream())
        .map(fields -> fields.replace("NUMBER", Integer.toString(number)))
        .forEach(fields -> Json.merge(spec, Json.parse("{" + fields.replace('\'', '"') + "}")));
    return spec.toString();
  }

  public void removeAll() {
    for (String kind : KINDS) {
      for (int number = 0; number < NAMES; number++) {
        comparison.awaitBoth(MANAGER.delete("/" + kind + "/" + kind + "-" + number), reply -> reply.get("status").asInt() == 404);
      }
    }
  }
}
