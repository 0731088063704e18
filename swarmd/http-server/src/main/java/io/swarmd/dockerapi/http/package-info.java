/** The HTTP server of the Engine API and the web UI: versions, errors, bodies and streams. The routes are in other packages. */
package io.swarmd.dockerapi.http;
