/**
 * Builds all servers and channels: the remote API on TCP, the control socket, and the channels to other managers, with their
 * limits (identity sheet, section 12).
 */
package io.swarmd.identity.transport;
