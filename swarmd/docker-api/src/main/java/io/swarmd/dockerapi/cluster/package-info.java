/** Access to the cluster for all routes: gRPC clients, references and filters. */
package io.swarmd.dockerapi.cluster;
