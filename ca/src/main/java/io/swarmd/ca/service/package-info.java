/** The gRPC services with which nodes request certificates (identity sheet, section 5). */
package io.swarmd.ca.service;
