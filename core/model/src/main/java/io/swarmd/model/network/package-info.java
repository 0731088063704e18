/** Properties of the cluster's networks, derived from their specs. */
package io.swarmd.model.network;
