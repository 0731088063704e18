/** The HTTP server of the Engine API: versions, errors, bodies and streams. The routes are in other packages. */
package io.swarmd.dockerapi.http;
