/** Stores and enforces the access policy. */
package io.swarmd.controlapi.access;
