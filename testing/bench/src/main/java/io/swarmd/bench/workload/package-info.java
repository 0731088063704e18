/** The workloads of testing/bench/README.md. Each is measured as a step. */
package io.swarmd.bench.workload;
