/** The cluster under test: its control socket, its managers' processes, and its services. */
package io.swarmd.bench.cluster;
