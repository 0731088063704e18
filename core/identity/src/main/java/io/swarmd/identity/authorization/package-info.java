/**
 * Authorisation (identity sheet, section 7): the rule that each method declares, the caller according to its certificate or a
 * forwarding manager, and the metadata for forwarding calls to the leader.
 */
package io.swarmd.identity.authorization;
