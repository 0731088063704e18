/** Upgrades from each release to this version, with the real programs of both. */
package io.swarmd.interop.upgrade;
