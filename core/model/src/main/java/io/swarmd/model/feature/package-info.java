/** The records that features store, and the release that each feature needs. */
package io.swarmd.model.feature;
