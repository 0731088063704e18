/** Stops at-most-one tasks when this node loses contact with the managers. */
package io.swarmd.agent.lease;
