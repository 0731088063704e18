/** What {@code swarmctl} needs of the Docker API's listeners: logins, and gRPC calls with a user's rights. */
package io.swarmd.dockerapi.login;
