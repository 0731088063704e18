// Who is logged in under an access policy, and which buttons that user gets. The managers decide anyway.

import {ask, connect, connection} from './connection.js';
import {make, show, write} from './dom.js';
import {fact, swarm} from './swarm.js';

const ROLES = ['admin', 'operator', 'viewer'];

/** Whether the user may read the service's log. */
export function owns(serviceId) {
  return swarm.services.has(serviceId) && !swarm.services.get(serviceId).foreign;
}

export function mayChange(serviceId) {
  return Boolean(fact('page').changes) && owns(serviceId);
}

export function seesAll() {
  return !connection.user || ROLES.some(role => connection.user[role]);
}

export function mayChangeNodes() {
  return Boolean(fact('page').changes) && (!connection.user || connection.user.admin || connection.user.operator);
}

/** Fills the line below the header, and returns the function that updates it. */
export function userLine(element) {
  const name = make('strong');
  const roles = make('span', {class: 'fine'});
  const button = make('button', {type: 'button', onclick: async () => {
    try {
      await ask('api/logout', {});
      connect();
    } catch (refused) {
      write(roles, `Not logged out: ${refused.message}`);
    }
  }}, 'Log out');
  element.append(name, roles, button);
  return () => {
    const user = connection.user;
    show(element, Boolean(user));
    write(name, user?.name);
    write(roles, user && [...ROLES.filter(role => user[role]), ...user.teams.map(team => `team ${team}`)].join(', '));
    show(button, Boolean(user?.session));
  };
}
