package io.swarmd.model.problem;

import io.swarmd.api.Secret;
import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.Problem;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.api.v1.WebhookState;
import io.swarmd.model.secret.InternalSecrets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What managers store for the webhook, and the text of its messages. Pure. */
public final class Webhook {

  public static final String PREFIX = InternalSecrets.PREFIX + "webhook.";
  public static final String SETTINGS = PREFIX + "settings";
  public static final String STATE = PREFIX + "state";

  /** Discord accepts 2,000 characters, and ntfy 4,096 bytes. */
  private static final int MAX_BYTES = 1800;
  /** The JSON has each notice in full, even if its line is short, and ntfy rejects a large body. */
  private static final int MAX_NOTICES = 20;
  private static final int MAX_NOTICE_BYTES = 8000;

  private Webhook() {}

  public static WebhookSettings settings(Optional<Secret> stored) {
    return InternalSecrets.read(stored, WebhookSettings.getDefaultInstance());
  }

  public static WebhookState state(Optional<Secret> stored) {
    return InternalSecrets.read(stored, WebhookState.getDefaultInstance());
  }

  /** The oldest notices, as many as fit into one message. */
  public static List<Notice> nextMessage(WebhookSettings to, List<Notice> pending) {
    int count = Math.min(1, pending.size());
    while (count < pending.size() && fit(to, pending.subList(0, count + 1))) {
      count++;
    }
    return List.copyOf(pending.subList(0, count));
  }

  private static boolean fit(WebhookSettings to, List<Notice> notices) {
    return notices.size() <= MAX_NOTICES && notices.stream().mapToInt(Notice::getSerializedSize).sum() <= MAX_NOTICE_BYTES
        && text(to, notices).getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES;
  }

  /** One line for each. */
  public static String text(WebhookSettings to, List<Notice> notices) {
    return notices.stream().map(notice -> line(to, notice.getEnded() ? "Resolved: " + resolvedSubject(notice.getProblem())
        : "Problem: " + subject(notice.getProblem()) + ": " + notice.getProblem().getText()))
        .collect(Collectors.joining("\n"));
  }

  /** Other managers may have failed since the problem began, so its resolution names none. */
  private static String resolvedSubject(Problem problem) {
    return switch (problem.getKind()) {
      case ProblemRules.MANAGERS -> problem.getId().equals(ProblemRules.MANAGERS) ? "the managers" : subject(problem);
      case ProblemRules.QUORUM -> subject(problem) + " " + problem.getText();
      default -> subject(problem);
    };
  }

  public static String testText(WebhookSettings to) {
    return line(to, "This is a test. Alerts will be sent here.");
  }

  private static String line(WebhookSettings to, String text) {
    return to.getName().isEmpty() ? text : "[" + to.getName() + "] " + text;
  }

  /** Such as "node w1". */
  public static String subject(Problem problem) {
    return switch (problem.getKind()) {
      case ProblemRules.MANAGERS -> problem.getName();
      case ProblemRules.QUORUM -> "manager " + problem.getName();
      case ProblemRules.UPGRADE, "backup" -> problem.getKind() + " of " + problem.getName();
      case PathProblems.KIND -> "path between " + problem.getName();
      default -> problem.getKind() + " " + problem.getName();
    };
  }
}
