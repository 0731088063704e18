/** What {@code swarmctl} needs of the Docker API's listeners: logins, and gRPC calls with a user's rights (teams sheet, section 5). */
package io.swarmd.dockerapi.login;
