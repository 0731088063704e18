/** Translates Traefik's labels into routes. Pure. */
package io.swarmd.store.traefik;
