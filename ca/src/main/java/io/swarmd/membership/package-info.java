/** The managers' membership: rules shared by the gRPC services and the leader's role manager. */
package io.swarmd.membership;
