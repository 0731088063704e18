/** Shows the home nodes of sticky slots, and resets them. */
package io.swarmd.swarmctl.sticky;
