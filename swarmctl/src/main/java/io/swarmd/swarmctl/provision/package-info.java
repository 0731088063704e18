/** Sets up machines over ssh: inspects all, derives a plan from the facts, and applies it (docs/start/servers.md). */
package io.swarmd.swarmctl.provision;
