/** Rotates secrets and configs whose data has changed (orchestration sheet, section 19). */
package io.swarmd.orchestrator.dependency;
