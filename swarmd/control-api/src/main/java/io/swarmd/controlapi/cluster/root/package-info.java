/** The effects of a cluster update on the root CA and on external CAs (identity sheet, section 10). */
package io.swarmd.controlapi.cluster.root;
