/** Docker Engines for tests. Each runs on its own machine, made of Linux namespaces, so that nothing is left after the tests. */
package io.swarmd.testtools.engine;
