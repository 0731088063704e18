/** Authenticates and authorizes callers of the Docker API (teams sheet, section 4). */
package io.swarmd.dockerapi.access;
