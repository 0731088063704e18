// All services, grouped by stack.

import {color} from './colors.js';
import {cells, list, make, show, table, write} from './dom.js';
import {facts} from './facts.js';
import {serviceFits} from './home.js';
import {usage} from './usage.js';
import {percent, size} from './words.js';

const COLUMNS = ['Service', 'Replicas', 'CPU', 'Memory', 'Image', 'Ports', 'Update'];
const QUIET = new Set(['unknown', 'completed', 'rollback-completed']);

/** Returns "3/5", and for jobs the completed tasks. */
export function replicas(service) {
  const now = facts.standing.get(service.id);
  return now.isJob ? `${now.done}/${now.wanted} completed` : `${now.running}/${now.wanted}`;
}

function stackOf(service) {
  return service.stack ?? '';
}

/** Returns the service's name without that of its stack. */
function shortName(service) {
  const prefix = `${service.stack}_`;
  return service.stack && service.name.startsWith(prefix) ? service.name.slice(prefix.length) : service.name;
}

function updateText(service) {
  if (service.trial && !service.trialFailure && service.update === 'paused') {
    return 'awaiting promotion';
  }
  return service.update && !QUIET.has(service.update) ? service.update.replace('-', ' ') : '';
}

function create(service) {
  const row = make('tr');
  row.name = make('a', {href: `#/service/${service.id}`}, make('i', {class: 'mark'}), make('span'));
  return row;
}

function fill(row, service) {
  const now = facts.standing.get(service.id);
  row.name.firstChild.style.color = color(facts.colors.get(service.id));
  write(row.name.lastChild, shortName(service));
  const use = usage.services[service.id] ?? {};
  const bounds = service.scaleRule ? `, autoscaling ${service.scaleMin}–${service.scaleMax}` : '';
  cells(row, COLUMNS, [row.name, replicas(service) + bounds, percent(use.cpus), size(use.memory), service.image,
    (service.ports ?? []).join(', '),
    updateText(service)]);
  row.classList.toggle('short', now.isShort);
}

function section(stack) {
  const {element, body} = table(...COLUMNS);
  const whole = make('section', {class: 'stack'}, make('h2', {}, stack || 'Not in a stack'), element);
  whole.body = body;
  return whole;
}

export function services() {
  const all = make('div');
  const nothing = make('p', {class: 'nothing'});
  return {
    title: 'Services',
    usage: {},
    element: make('article', {}, make('h1', {}, 'Services'), nothing, all),
    update(search) {
      const shown = facts.services.filter(service => serviceFits(service, search));
      const stacks = [...Map.groupBy(shown, stackOf)].sort(([one], [other]) => (one < other ? -1 : 1));
      list(all, stacks, ([stack]) => stack, ([stack]) => section(stack),
        (element, [, members]) => list(element.body, members, service => service.id, create, fill));
      show(nothing, shown.length === 0);
      write(nothing, search ? `No service has “${search}” in its name, stack or image.`
        : 'No services yet. Deploy some: docker stack deploy -c stack.yml NAME');
    },
  };
}
