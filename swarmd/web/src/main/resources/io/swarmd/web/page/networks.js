// Networks with their subnets and the addresses of tasks.

import {cells, list, make, show, table, write} from './dom.js';
import {facts} from './facts.js';
import {swarm} from './swarm.js';
import {byName} from './words.js';

const COLUMNS = ['Network', 'Subnets', 'Driver', 'Kind', 'Services and addresses'];

function members(id) {
  const element = make('ul', {class: 'plain'});
  return {
    element,
    update() {
      const here = facts.services.filter(service => id in (service.networks ?? {}));
      list(element, here, service => service.id,
        service => make('li', {}, make('a', {href: `#/service/${service.id}`}), ' ', make('span')),
        (row, service) => {
          write(row.firstChild, service.name);
          write(row.lastChild, service.networks[id]);
        });
    },
  };
}

export function networks() {
  const {element, body} = table(...COLUMNS);
  const nothing = make('p', {class: 'nothing'}, 'No networks.');
  return {
    title: 'Networks',
    element: make('article', {}, make('h1', {}, 'Networks'), element, nothing),
    update(search) {
      const shown = [...swarm.networks.values()].sort(byName).filter(network =>
        [network.name, network.stack, ...(network.subnets ?? [])].some(text => text?.toLowerCase().includes(search)));
      list(body, shown, network => network.id, network => {
        const row = make('tr');
        row.members = members(network.id);
        return row;
      }, (row, network) => {
        row.members.update();
        cells(row, COLUMNS, [network.name, (network.subnets ?? []).join(', '), network.driver,
          ['ingress', 'internal', 'attachable'].filter(kind => network[kind]).join(', '), row.members.element]);
      });
      show(nothing, shown.length === 0);
    },
  };
}
