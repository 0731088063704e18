/** The packages on Debian machines with systemd, Docker and firewalls, and on Debian's own kernel. */
package io.swarmd.faults.machine;
