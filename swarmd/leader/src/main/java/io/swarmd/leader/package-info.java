/** What a manager runs while it leads. */
package io.swarmd.leader;
