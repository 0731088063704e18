/** Logs users in at a swarm's OpenID Connect provider, and keeps their certificates in a docker context. */
package io.swarmd.swarmctl.login;
