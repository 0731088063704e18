/** Decides who may use the page: by machine, password or certificate. */
package io.swarmd.web.access;
