/** JMH benchmarks of performance-critical code, in one process without network or disk. */
package io.swarmd.bench.jmh;
