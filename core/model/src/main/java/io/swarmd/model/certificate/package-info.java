/**
 * PEM text with certificates and keys from users, files and other nodes: validation, and removal of everything that must not be
 * stored.
 */
package io.swarmd.model.certificate;
