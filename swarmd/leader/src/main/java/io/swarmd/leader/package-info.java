/** The control loops that a manager runs while it leads. */
package io.swarmd.leader;
