/** Compares the managers of this project with Docker Engines as managers ({@code testing/bench/compare}). */
package io.swarmd.bench.compare;
