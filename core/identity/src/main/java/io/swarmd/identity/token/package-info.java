/** The tokens with which a new node proves that it may join, and verifies the cluster. */
package io.swarmd.identity.token;
