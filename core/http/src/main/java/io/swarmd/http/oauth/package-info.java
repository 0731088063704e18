/** The requests of an OAuth 2.0 client to a login provider, for swarmctl, the web UI and the leader. */
package io.swarmd.http.oauth;
