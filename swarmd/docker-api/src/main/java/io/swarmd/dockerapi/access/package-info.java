/** Authenticates and authorizes callers of the Docker API (docs/reference/teams/docker-api.md, section 4). */
package io.swarmd.dockerapi.access;
