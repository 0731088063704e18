/** Measurements and their output: latencies, CPU time and memory. */
package io.swarmd.bench.measure;
