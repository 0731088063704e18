/** Root rotation in a running cluster (identity sheet, section 10). */
package io.swarmd.ca.rotation;
