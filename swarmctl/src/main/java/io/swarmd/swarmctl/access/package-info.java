/** The access policy: its file, and the commands that apply, show and test it. */
package io.swarmd.swarmctl.access;
