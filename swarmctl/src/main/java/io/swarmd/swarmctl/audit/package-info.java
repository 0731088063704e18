/** The command that shows the audit log. */
package io.swarmd.swarmctl.audit;
