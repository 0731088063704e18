/** Secrets and configs whose data was changed (orchestration sheet, section 19). */
package io.swarmd.orchestrator.dependency;
