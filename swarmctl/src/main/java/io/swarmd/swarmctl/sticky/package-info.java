/** Shows where sticky slots have their data, and lets them forget it. */
package io.swarmd.swarmctl.sticky;
