/** Converts messages of the cluster from and to JSON, with tables that look like those of the engine sheet. */
package io.swarmd.dockerapi.shape;
