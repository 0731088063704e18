/** Execution of calls: reads after a barrier, writes in one transaction, errors, and timeouts without a leader. */
package io.swarmd.controlapi.call;
