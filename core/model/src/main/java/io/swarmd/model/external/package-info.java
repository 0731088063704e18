/** Names of external certificate authorities (identity sheet, section 10). */
package io.swarmd.model.external;
