// Secrets and configs: names and users. The page never shows their data.

import {cells, list, make, show, table} from './dom.js';
import {facts} from './facts.js';
import {swarm} from './swarm.js';
import {ago, byName} from './words.js';

const COLUMNS = ['Name', 'Used by', 'Age'];

function part(kind, title) {
  const {element, body} = table(...COLUMNS);
  const nothing = make('p', {class: 'nothing'}, 'None.');
  return {
    element: make('section', {}, make('h2', {}, title), element, nothing),
    update(search) {
      const shown = [...swarm[kind].values()].sort(byName).filter(one => one.name?.toLowerCase().includes(search));
      list(body, shown, one => one.id, () => make('tr'), (row, one) => cells(row, COLUMNS, [one.name,
        facts.services.filter(service => service[kind]?.includes(one.id)).map(service => service.name).join(', ') || 'unused',
        ago(one.made)]));
      show(element, shown.length > 0);
      show(nothing, shown.length === 0);
    },
  };
}

export function names() {
  const parts = [part('secrets', 'Secrets'), part('configs', 'Configs')];
  return {
    title: 'Secrets and configs',
    element: make('article', {}, make('h1', {}, 'Secrets and configs'), ...parts.map(one => one.element)),
    update: search => parts.forEach(one => one.update(search)),
  };
}
