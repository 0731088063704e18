/** Signs requested certificates (identity sheet, section 6). */
package io.swarmd.ca.issuance;
