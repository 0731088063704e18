// One service: its tasks, its update, why tasks are pending, past tasks and logs.

import {ask} from './connection.js';
import {curves} from './curves.js';
import {make, show, write} from './dom.js';
import {facts, role, taskName, tasksOf} from './facts.js';
import {eventList} from './events.js';
import {logs} from './logs.js';
import {factList} from './node.js';
import {rollout} from './rollout.js';
import {scaling, scalingByLoad} from './scaling.js';
import {replicas} from './services.js';
import {slots} from './slots.js';
import {swarm} from './swarm.js';
import {taskTable, worstFirst} from './tasks.js';
import {usage} from './usage.js';
import {mayChange, owns} from './user.js';
import {versions} from './versions.js';
import {waiting} from './waiting.js';
import {ago, cpus, memory, moment} from './words.js';

const UPDATES = {
  'updating': 'Update in progress', 'paused': 'Update paused', 'completed': 'Update completed',
  'rollback-started': 'Rollback in progress', 'rollback-paused': 'Rollback paused',
  'rollback-completed': 'The last update failed and was rolled back',
};
const UNDER_WAY = new Set(['updating', 'paused', 'rollback-started', 'rollback-paused']);
/** Minimum time between two requests for past tasks. */
const AGAIN_MILLIS = 2000;

function names(kind, ids) {
  return (ids ?? []).map(id => swarm[kind].get(id)?.name ?? id).join(', ');
}

function details(service) {
  const networks = Object.entries(service.networks ?? {})
    .map(([id, address]) => `${swarm.networks.get(id)?.name ?? id}${address ? ` ${address}` : ''}`).join(', ');
  return [['Image', service.image], ['Stack', service.stack], ['Ports', (service.ports ?? []).join(', ')], ['Networks', networks],
    ['Constraints', (service.constraints ?? []).join(', ')],
    ['Reservations', [service.reservedCpus && `${cpus(service.reservedCpus)} CPUs`,
      service.reservedMemory && memory(service.reservedMemory)].filter(part => part).join(', ')],
    ['Limits', [service.cpuLimit && `${cpus(service.cpuLimit)} CPUs`,
      service.memoryLimit && memory(service.memoryLimit)].filter(part => part).join(', ')],
    ['Secrets', names('secrets', service.secrets)], ['Configs', names('configs', service.configs)],
    ['Cluster volumes', (service.volumes ?? []).join(', ')],
    ['Data', {stay: 'stays on the pinned node', move: 'moves with a replica when its node is drained'}[service.sticky]],
    ['Created', moment(service.made)], ['ID', service.id]];
}

/** Describes the progress of an update. */
function updating() {
  const title = make('strong');
  const text = make('span');
  const bar = make('progress');
  return {
    element: make('section', {class: 'panel', hidden: true}, title, ' ', text, bar),
    update(service) {
      const now = facts.standing.get(service.id);
      const isUnderWay = UNDER_WAY.has(service.update);
      show(this.element, Boolean(UPDATES[service.update]) && !service.trial);
      write(title, `${UPDATES[service.update]}.`);
      const isStuck = Boolean(service.update?.includes('paused'));
      this.element.classList.toggle('warn', isStuck);
      write(text, isUnderWay ? `${now.renewed} of ${now.wanted} tasks updated${isStuck ? `: ${service.updateMessage}` : ''}`
        : `${ago(service.updateEnded)} ago`);
      show(bar, isUnderWay);
      bar.max = now.wanted || 1;
      bar.value = now.renewed;
    },
  };
}

export function service(id) {
  const title = make('h1');
  const standing = make('p', {class: 'summary'});
  const update = updating();
  const trial = rollout(id);
  const why = waiting();
  const about = make('dl');
  let addresses = {};
  const place = task => Object.values(addresses[task.id] ?? {}).join(', ');
  const current = taskTable('service', {addresses: place});
  const past = taskTable('service', {isPast: true});
  const used = curves();
  const none = make('p', {class: 'nothing'}, 'No tasks.');
  const noPast = make('p', {class: 'nothing'}, 'No past tasks.');
  const happened = eventList();
  const output = logs(id);
  const size = scaling(id);
  const load = scalingByLoad(id);
  const had = versions(id);
  const data = slots(id);
  const here = make('div', {}, standing, size.element, load.element, update.element, trial.element, why.element,
    about, used.element,
    make('h2', {}, 'Tasks'), current.element, none, data.element, output.element,
    make('h2', {}, 'Past tasks'), past.element, noPast,
    make('h2', {}, 'Versions'), had.element, make('h2', {}, 'Events'), happened.element);
  let shown = '';
  let known;
  let asked = 0;
  let search = '';
  /** Unknown until the manager has answered. */
  let before;

  function fillTables() {
    const fits = task => `${taskName(task)} ${task.state} ${role(task)}`.toLowerCase().includes(search);
    current.update(worstFirst(tasksOf(id).filter(fits)));
    past.update((before ?? []).filter(fits));
    output.update([...worstFirst(tasksOf(id)), ...before ?? []]);
    show(current.element, tasksOf(id).length > 0);
    show(none, tasksOf(id).length === 0);
    show(past.element, before?.length > 0);
    show(noPast, before?.length === 0);
  }

  /** Requests data that is not in the stream, again when tasks were added, removed or have failed. */
  async function look(tasks) {
    const failures = [...swarm.events.values()].filter(one => one.kind === 'task-failed' && one.service === id);
    const now = [...tasks, ...failures].map(one => one.id).join();
    if (now === known || Date.now() - asked < AGAIN_MILLIS) {
      return;
    }
    known = now;
    asked = Date.now();
    try {
      const [past, places] = await Promise.all([ask(`api/services/${id}/past`), ask(`api/addresses/${id}`)]);
      before = Object.entries(past).map(([task, entry]) => ({...entry, id: task}));
      addresses = places;
      fillTables();
    } catch {
      known = undefined; // The page shows the lost connection, and the next change repeats the request.
    }
  }

  return {
    title: 'Service',
    usage: {service: id},
    element: make('article', {}, title, here),
    leave: () => output.close(),
    update(typed) {
      search = typed;
      const one = swarm.services.get(id);
      show(here, Boolean(one));
      write(title, one ? one.name : 'Service not found');
      if (!one) {
        return;
      }
      write(standing, replicas(one) + (one.mode.endsWith('job') ? '' : ' running')
        + (one.mode.startsWith('global') ? ', one per node' : ''));
      show(size.element, mayChange(id) && one.mode === 'replicated');
      show(output.element, owns(id));
      size.update(one);
      load.update(one, !size.element.hidden);
      update.update(one);
      trial.update(one);
      had.update(one);
      data.update(one, tasksOf(id));
      why.update(tasksOf(id));
      used.update(usage.services[id], tasksOf(id));
      const pairs = details(one);
      if (shown !== String(pairs)) {
        shown = String(pairs);
        about.replaceChildren(...factList(pairs));
      }
      fillTables();
      look(tasksOf(id));
      happened.update(event => event.service === id, search);
    },
  };
}
