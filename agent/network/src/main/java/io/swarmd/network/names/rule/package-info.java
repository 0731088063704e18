/** The rules for answers to a task's DNS queries: pure functions of the managers' network state. */
package io.swarmd.network.names.rule;
