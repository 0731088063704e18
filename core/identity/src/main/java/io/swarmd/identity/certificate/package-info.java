/**
 * The cluster's certificates: the root and what it signs, requests, chains and their PEM form. Pure, except for key generation;
 * callers always pass the current time.
 */
package io.swarmd.identity.certificate;
