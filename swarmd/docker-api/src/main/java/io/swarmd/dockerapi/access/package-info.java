/** Who calls the Docker API, and what the access policy lets them call (teams sheet, section 4). */
package io.swarmd.dockerapi.access;
