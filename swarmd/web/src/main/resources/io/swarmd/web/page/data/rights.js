// Decides which buttons a user gets. The server checks each request anyway.

import {connection} from './connection.js';

/** @import {Service} from './types.js' */

/** @param {Service} service */
export function mayChange(service) {
  return Boolean(connection.rights?.change) && !service.foreign;
}

/** @param {Service} [service] */
export function mayManage(service) {
  return Boolean(connection.rights?.manage) && !service?.foreign;
}

export function seesAll() {
  const user = connection.user;
  return !user || user.admin || user.operator || user.viewer;
}

export function mayChangeNodes() {
  const user = connection.user;
  return Boolean(connection.rights?.change) && (!user || user.admin || user.operator);
}
