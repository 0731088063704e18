/** Requests for the container engine of this node or of another one. */
package io.swarmd.dockerapi.local;
