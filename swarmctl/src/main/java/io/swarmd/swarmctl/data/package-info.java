/** The commands for local volumes, directories and their homes. */
package io.swarmd.swarmctl.data;
