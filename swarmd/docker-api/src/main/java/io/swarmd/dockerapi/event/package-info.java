/** Changes of the cluster for {@code docker events} (engine sheet, section 8). */
package io.swarmd.dockerapi.event;
