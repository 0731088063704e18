package io.swarmd.stacks.verify;

import io.swarmd.api.v1.FailedPage;

/** What clients have requested through a route. */
record Page(String route, String host, String path) {

  static Page of(FailedPage failed) {
    return new Page(failed.getRoute(), failed.getHost(), failed.getPath());
  }

  String url() {
    return host + path;
  }
}
