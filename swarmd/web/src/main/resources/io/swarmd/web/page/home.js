// The start page: problems, nodes, and the services with colors.

import {color} from './colors.js';
import {list, make, set, show, write} from './dom.js';
import {facts, isDown, runs, tasksOn} from './facts.js';
import {condition, isRoomy, showNodes} from './nodes.js';
import {swarm} from './swarm.js';
import {troubles} from './troubles.js';
import {count} from './words.js';

const FILTERS = [
  ['all', () => true],
  ['managers', node => node.role === 'manager'],
  ['workers', node => node.role === 'worker'],
  ['not ready', node => node.state !== 'ready'],
  ['drained or paused', node => node.availability !== 'active'],
];
/** Longer lists of problems scroll; the services page shows all. */
const MOST_TROUBLES = 8;

export function serviceFits(service, search) {
  return [service.name, service.stack, service.image, service.id].some(text => text?.toLowerCase().includes(search));
}

function nodeFits(node, search, wanted) {
  return [node.name, node.host, node.role, condition(node), node.address, node.id,
    ...Object.entries(node.labels ?? {}).map(label => label.join('='))].some(text => text?.toLowerCase().includes(search))
    || tasksOn(node.id).some(task => wanted.has(task.service));
}

export function troubleList(element, all) {
  list(element, all, one => one.id,
    one => make('li', {}, make('a', {href: one.href}, make('strong'), ' ', make('span'))),
    (row, one) => {
      row.className = one.grave ? 'grave' : '';
      set(row.firstChild, 'href', one.href);
      write(row.querySelector('strong'), one.what);
      write(row.querySelector('span'), one.text);
    });
}

function headline(all) {
  const running = [...swarm.tasks.values()].filter(runs).length;
  if (all.length > 0) {
    return count(all.length, 'problem', 'problems');
  }
  const short = facts.services.filter(service => facts.standing.get(service.id).isShort).length;
  if (short > 0) {
    return `${count(short, 'service starting', 'services starting')}: ${count(running, 'task running', 'tasks running')}`;
  }
  return swarm.services.size === 0 ? 'No services yet' : `No problems: ${count(running, 'task running', 'tasks running')}`;
}

export function home() {
  const title = make('h1');
  const summary = make('p', {class: 'summary'});
  const attention = make('ul', {class: 'troubles'});
  const more = make('p', {class: 'fine'});
  const filters = make('div', {class: 'filters', role: 'group', 'aria-label': 'Filter nodes'});
  const grid = make('ul', {class: 'nodes'});
  const key = make('p', {class: 'fine'}, 'Bars: reserved CPU and memory. Squares: tasks in the color of their service; '
    + 'hollow when starting, pale when stopping.');
  const nothing = make('p', {class: 'nothing'});
  const legend = make('ul', {class: 'legend'});
  const beside = make('section', {class: 'beside', 'aria-label': 'Services'}, make('h2', {}, 'Services'), legend);
  let filter = FILTERS[0];
  let chosen;
  let search = '';

  function choose(id) {
    if (chosen !== id) {
      chosen = id;
      update(search);
    }
  }

  function legendRow(service) {
    return make('li', {}, make('a', {href: `#/service/${service.id}`, onpointerenter: () => choose(service.id),
      onpointerleave: () => choose(undefined), onfocus: () => choose(service.id), onblur: () => choose(undefined)},
    make('i', {class: 'mark'}), make('span', {class: 'label'}), make('span', {class: 'number'})));
  }

  function fillLegend(row, service) {
    const now = facts.standing.get(service.id);
    const [mark, label, number] = row.firstChild.children;
    mark.style.color = color(facts.colors.get(service.id));
    write(label, service.name);
    write(number, now.reached === now.wanted ? now.wanted : `${now.reached}/${now.wanted}`);
    row.classList.toggle('short', now.isShort);
  }

  function fillFilters() {
    const counted = FILTERS.map(one => [one, facts.nodes.filter(one[1]).length])
      .filter(([one, number]) => one === filter || number > 0);
    list(filters, counted, ([one]) => one[0], ([one]) => make('button', {type: 'button', onclick: () => {
      filter = one;
      update(search);
    }}), (button, [one, number]) => {
      write(button, `${one[0]} ${number}`);
      set(button, 'aria-pressed', one === filter);
    });
  }

  function update(typed) {
    search = typed;
    const all = troubles();
    const services = facts.services.filter(service => serviceFits(service, search));
    const wanted = new Set(search ? services.map(service => service.id) : []);
    const nodes = facts.nodes.filter(node => filter[1](node) && (!search || nodeFits(node, search, wanted)));
    write(title, headline(all));
    write(summary, [count(swarm.nodes.size, 'node'), count(swarm.services.size, 'service'),
      facts.nodes.some(isDown) ? `${facts.nodes.filter(isDown).length} down` : ''].filter(word => word).join(', '));
    troubleList(attention, all.slice(0, MOST_TROUBLES));
    show(more, all.length > MOST_TROUBLES);
    write(more, `and ${all.length - MOST_TROUBLES} more`);
    fillFilters();
    show(key, !isRoomy());
    showNodes(grid, nodes, chosen ?? (search && wanted.size === 1 ? [...wanted][0] : undefined));
    show(nothing, nodes.length === 0);
    write(nothing, search ? `No nodes or tasks match “${search}”.` : 'No matching nodes.');
    list(legend, services, service => service.id, legendRow, fillLegend);
    show(beside, swarm.services.size > 0);
  }

  return {
    title: 'Swarm',
    usage: {},
    element: make('div', {class: 'home'}, make('section', {class: 'attention'}, title, summary, attention, more),
      make('section', {class: 'all-nodes', 'aria-label': 'Nodes'}, filters, key, grid, nothing), beside),
    update,
  };
}
