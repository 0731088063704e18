/** Invalid bytes: every parser of certificates, keys, requests and tokens refuses them in one line. */
package io.swarmd.identity.fuzz;
