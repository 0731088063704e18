/** Tests of the rules for answers to a task's DNS queries. */
package io.swarmd.network.names.rule;
