/** Access to the cluster for all routes: gRPC clients, references, filters and logs. */
package io.swarmd.dockerapi.cluster;
