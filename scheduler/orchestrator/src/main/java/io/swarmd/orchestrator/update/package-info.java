/** Rolling updates: change the slots of a service, a few at a time (orchestration sheet, sections 10 and 11). */
package io.swarmd.orchestrator.update;
