/** Converts the cluster's objects from and to JSON of the Engine API (engine sheet, section 5). */
package io.swarmd.dockerapi.object;
