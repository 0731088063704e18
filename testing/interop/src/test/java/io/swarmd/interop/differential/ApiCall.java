package io.swarmd.interop.differential;


/**
 * A request that fits any swarm: {@code <NAME>} stands for the id of the object with that name, and {@code <version>} for the
 * current version of the object to update.
 *
 * @param target path and query, not URL-encoded
 * @param body JSON; empty for none
 */
record ApiCall(Role role, String method, String target, String body) {

  /** The node that gets a call. Single quotes in targets and bodies become double quotes. */
  enum Role {
    MANAGER, WORKER;

    ApiCall get(String target) {
      return new ApiCall(this, "GET", target, "");
    }

    ApiCall post(String target, String body) {
      return new ApiCall(this, "POST", target, body);
    }

    ApiCall delete(String target) {
      return new ApiCall(this, "DELETE", target, "");
    }
  }

  ApiCall {
    target = target.replace('\'', '"');
    body = body.replace('\'', '"');
  }

  String path() {
    return target.replaceFirst("\\?.*", "");
  }
}
