/** Changes the number of tasks of services by their load. */
package io.swarmd.orchestrator.scaling;
