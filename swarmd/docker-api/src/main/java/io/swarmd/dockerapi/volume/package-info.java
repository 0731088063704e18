/** Volumes: those of this node's Engine, and the cluster's. */
package io.swarmd.dockerapi.volume;
