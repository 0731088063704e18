/** Keeps the access policy, and holds calls to it. */
package io.swarmd.controlapi.access;
