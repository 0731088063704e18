/** Measures the network traffic between tasks, on machines made of network namespaces. */
package io.swarmd.bench.dataplane;
