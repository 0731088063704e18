package io.swarmd.model.access;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.Team;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides whether a team may use a spec (docs/reference/teams/fields.md, section 3). It checks the whole spec, never a diff,
 * against the table in {@link MemberFields}. The caller checks who owns the object. Pure.
 */
public final class MemberRules {

  /**
   * The checks for the message at one path. Unrestricted scalar fields, the majority, are omitted.
   *
   * @param checks run whenever the message is present, as an unset field may be invalid too
   */
  private record Plan(String path, List<Step> steps, List<MemberFields.Check<Message>> checks) {}

  /** @param nested for a field with messages that members may set */
  private record Step(FieldDescriptor field, boolean isRejected, Optional<Plan> nested) {}

  private static final Map<Descriptor, Plan> PLANS = MemberFields.SPECS.entrySet().stream()
      .collect(Collectors.toUnmodifiableMap(Map.Entry::getValue, spec -> plan(spec.getKey(), spec.getValue())));

  private MemberRules() {}

  /**
   * Why the team may not use the spec, as a message for its member: {@code team shop may not mount / of the machine}. It reveals
   * nothing hidden from the team.
   *
   * @param spec of a service, network, secret, config or cluster volume; any other message is rejected
   */
  public static Optional<String> rejection(Policy policy, Team team, Message spec, ReferredObjects objects) {
    Plan plan = PLANS.get(spec.getDescriptorForType());
    Member member = new Member(policy, team, objects, spec instanceof ServiceSpec own ? own : ServiceSpec.getDefaultInstance());
    return (plan == null ? Optional.of("have a " + spec.getDescriptorForType().getName()) : rejection(plan, spec, member))
        .or(() -> spec instanceof ServiceSpec service ? QuotaRules.rejection(team, service) : Optional.empty())
        .map(what -> "team " + team.getName() + " may not " + what);
  }

  private static Plan plan(String path, Descriptor type) {
    List<Step> steps = new ArrayList<>();
    for (FieldDescriptor field : type.getFields()) {
      // Durations and wrapped numbers are values; their fields are not classified.
      boolean isRejected = !MemberFields.isValue(type)
          && MemberFields.useOf(path, field.getName()).orElse(MemberFields.Use.FORBIDDEN) == MemberFields.Use.FORBIDDEN;
      if (isRejected || field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
        steps.add(new Step(field, isRejected, Optional.empty()));
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()) {
        steps.add(new Step(field, false, Optional.of(plan(path + "." + field.getName(), field.getMessageType()))));
      }
    }
    return new Plan(path, List.copyOf(steps), MemberFields.checksOf(path));
  }

  private static Optional<String> rejection(Plan plan, Message message, Member member) {
    if (!message.getUnknownFields().isEmpty()) {
      return Optional.of("set the unknown field " + message.getUnknownFields().asMap().keySet().iterator().next() + " of "
          + plan.path);
    }
    for (Step step : plan.steps) {
      FieldDescriptor field = step.field;
      int count = field.isRepeated() ? message.getRepeatedFieldCount(field) : message.hasField(field) ? 1 : 0;
      for (int i = 0; i < count; i++) {
        Optional<String> refusal = step.isRejected ? Optional.of("set " + plan.path + "." + field.getName())
            : rejection(plan, step, field.isRepeated() ? message.getRepeatedField(field, i) : message.getField(field), member);
        if (refusal.isPresent()) {
          return refusal;
        }
      }
    }
    for (MemberFields.Check<Message> check : plan.checks) {
      Optional<String> refusal = check.refusal(member, message);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> rejection(Plan plan, Step step, Object value, Member member) {
    if (value instanceof EnumValueDescriptor choice) {
      return choice.getType().findValueByNumber(choice.getNumber()) != null ? Optional.empty()
          : Optional.of("set " + plan.path + "." + step.field.getName() + " to the unknown value " + choice.getNumber());
    }
    return rejection(step.nested.orElseThrow(), (Message) value, member);
  }
}
