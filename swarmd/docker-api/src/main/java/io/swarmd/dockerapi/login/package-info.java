/** The Docker API routes for {@code swarmctl}: logins, and gRPC calls with a user's permissions. */
package io.swarmd.dockerapi.login;
