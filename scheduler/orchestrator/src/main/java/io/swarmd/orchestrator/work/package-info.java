/** The slots and services that the task orchestrator has to check, and its units in flight. */
package io.swarmd.orchestrator.work;
