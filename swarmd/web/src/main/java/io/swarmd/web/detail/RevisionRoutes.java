package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.web.entry.Entry;

/** The revisions of a stack and their differences (docs/reference/web-api.md, 4). */
public record RevisionRoutes(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/stacks/{name}/revisions", new ManagerCallHandler(this::revisions));
    routes.get("/api/stacks/{name}/diff", new ManagerCallHandler(this::diff));
  }

  private ObjectNode revisions(Call call) {
    ObjectNode answer = new Entry().json();
    ArrayNode rows = answer.putArray("revisions");
    new StackRevisions(managers, call.variable("name")).history().forEach(revision -> rows.add(json(revision)));
    return answer;
  }

  private ObjectNode diff(Call call) {
    Query query = new Query(call);
    ObjectNode answer = new Entry().json();
    ArrayNode rows = answer.putArray("differences");
    new StackRevisions(managers, call.variable("name")).differences(query.revision("from"), query.revision("to"))
        .forEach((service, differences) -> differences.forEach(difference -> rows.add(json(service, difference))));
    return answer;
  }

  private static ObjectNode json(StackRevision revision) {
    return new Entry().number("number", revision.getNumber()).text("state", RevisionText.state(revision))
        .word("level", level(revision)).time("created", revision.getCreatedAt()).text("author", revision.getAuthor())
        .text("changes", RevisionText.changes(revision)).text("detail", RevisionText.detail(revision))
        .texts("notes", revision.getNotesList()).number("base", revision.getBase()).flag("kept", revision.getKept())
        .text("service", revision.getFailure().getService()).text("task", revision.getFailure().getTaskId()).json();
  }

  private static ObjectNode json(String service, SpecDifference difference) {
    return new Entry().text("service", service).text("field", difference.field()).text("before", difference.before())
        .text("after", difference.after()).json();
  }

  private static Level level(StackRevision revision) {
    return switch (revision.getState()) {
      case APPLYING, WATCHING, RESTORING -> Level.PROGRESS;
      case SUCCEEDED -> Level.OK;
      case FAILED -> Level.WARNING;
      case SUPERSEDED, RECORDED, UNRECOGNIZED -> Level.IDLE;
    };
  }
}
