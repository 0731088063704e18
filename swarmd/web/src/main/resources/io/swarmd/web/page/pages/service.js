// One service.

import {rollBack, serviceActions} from '../actions/service.js';
import {byteSize, compare, cpuCount, exactTime, relativeTime} from '../data/format.js';
import {param} from '../data/location.js';
import {routesOf, usage, versionsOf, volumeNamesOf} from '../data/queries.js';
import {mayChange} from '../data/rights.js';
import {findNamed, isProblem, problems, statusOf, swarm} from '../data/state.js';
import {taskName, tasksOf} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {age, button, card, factList, loaded, when} from '../parts/basics.js';
import {dropdown, tabs} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {objectLink, routeLink} from '../parts/links.js';
import {logView} from '../parts/logs.js';
import {pendingReasons, pinnedReplicas} from '../parts/placement.js';
import {problemList, statusPanel} from '../parts/problems.js';
import {rolloutCard} from '../parts/rollout.js';
import {replicaCount} from '../parts/service-table.js';
import {dataTable} from '../parts/table.js';
import {pastTaskTable, taskTable} from '../parts/task-table.js';
import {networkCharts, timelineView} from '../parts/timeline.js';
import {missingPage} from './history.js';

/** @import {Service, Status, Version} from '../data/types.js' */

/** @param {string} nameOrId */
export function servicePage(nameOrId) {
  const service = findNamed(swarm.services, nameOrId);
  if (!service) {
    return missingPage('service', nameOrId);
  }
  const status = statusOf('service', service);
  return pageWith(service.name, {
    parent: service.stack ? objectLink('stack', service.stack) : html`<a href="#/services">Services</a>`,
    status,
    summary: [serviceSummary(service, status), status.since && html`since ${exactTime(status.since)}`,
      html`<code>${service.image}</code>`, ...routesOf([service]).slice(0, 3).map(routeLink)],
    actions: serviceActions(service, status),
  }, html`${statusPanel(status, pendingReasons(service))}
    ${problemList(problems().filter(problem => problem.object === service.id && problem !== status && !isProblem(status)))}
    ${when(service.trial || service.keeps, () => rolloutCard(service))}
    ${tabs({
      Tasks: () => tasksTab(service, status),
      ...!service.foreign && {Logs: () => logsTab(service)},
      Timeline: () => timelineView({service: service.name}, networkCharts(usage({service: service.id}))),
      Versions: () => versionsTab(service),
      Configuration: () => configurationTab(service),
    })}`);
}

/**
 * @param {Service} service
 * @param {Status} status
 */
function serviceSummary(service, status) {
  if (status.reason && (status.level === 'ok' || status.level === 'idle') && !status.schedule) {
    return `${replicaCount(status)}, ${status.reason}`;
  }
  return status.schedule || service.mode.endsWith('job') ? '' : `${replicaCount(status)} running`;
}

/**
 * @param {Service} service
 * @param {Status} status
 */
function tasksTab(service, status) {
  return html`
    ${when(status.schedule, () => card('Schedule', factList({
      'Schedule': html`<code>${status.schedule}</code>`, 'Last result': status.lastResult ?? 'No runs yet',
      'Next run': status.nextRun && `${exactTime(status.nextRun)}, ${relativeTime(status.nextRun)}`,
    })))}
    ${when(service.scaleReason, () => card('Autoscaling', factList({
      'Rule': service.scaleRule, 'Decision': service.scaleReason,
      'Last change': service.scaleChange && html`${service.scaleChange}, ${age(service.scaleChanged)}`,
    })))}
    <div class="card">${taskTable(tasksOf(service), usage({service: service.id}))}</div>
    ${when(service.sticky, () => pinnedReplicas(service))}
    ${card(status.schedule ? 'Earlier runs' : 'Past tasks', pastTaskTable(service))}`;
}

/** @param {Service} service */
function logsTab(service) {
  const tasks = tasksOf(service).map(one => [one.id, taskName(one)]).sort((one, other) => compare(one[1], other[1]));
  const task = param('task');
  const options = [['', 'All tasks'], ...tasks, ...task && !swarm.tasks.has(task) ? [[task, 'Stopped task']] : []];
  return logView({service: service.name, task}, dropdown('task', options));
}

/**
 * The API keeps the words that scripts read.
 *
 * @param {Version} version
 */
function updateResult({update}) {
  return update === 'under way' ? 'in progress' : update;
}

/** @param {Service} service */
function versionsTab(service) {
  return html`<div class="card">${loaded(versionsOf(service), ({versions}) => dataTable('versions', versions.toReversed(), [
    {title: 'Version', cell: version => version.number},
    {title: 'Changes', cell: version => html`${version.changes}<small>${updateResult(version)}</small>`, style: 'text'},
    {title: 'Created', cell: version => age(version.since), style: 'wide muted'},
    {title: 'Action', style: 'number', cell: version => (version === versions.at(-1) ? html`<span class="tag">Current</span>`
      : when(mayChange(service), () => button('Roll back', () => rollBack(service, version.number), 'small')))},
  ]))}</div>`;
}

/**
 * @param {number} [nanoCpus]
 * @param {number} [bytes]
 */
function resourceAmounts(nanoCpus, bytes) {
  return [nanoCpus && `${cpuCount(nanoCpus)} CPUs`, bytes && byteSize(bytes)].filter(part => part).join(', ');
}

/** @param {Service} service */
function configurationTab(service) {
  const networks = Object.entries(service.networks ?? {});
  return html`<div class="card">${factList({
    'Image': service.image,
    'Mode': service.mode,
    'Routes': routesOf([service]).map(routeLink),
    'Ports': service.ports,
    'Networks': networks.map(([id, address]) => `${swarm.networks.get(id)?.name ?? id} ${address}`),
    'Volumes': volumeNamesOf(service).map(name => objectLink('volume', name)),
    'Cluster volumes': service.volumes,
    'Data': service.sticky && (service.sticky === 'move' ? 'moves when its node is drained' : 'stays on the pinned node'),
    'Constraints': service.constraints,
    'Reservations': resourceAmounts(service.reservedCpus, service.reservedMemory),
    'Limits': resourceAmounts(service.cpuLimit, service.memoryLimit),
    'Secrets': service.secrets?.map(id => swarm.secrets.get(id)?.name ?? id),
    'Configs': service.configs?.map(id => swarm.configs.get(id)?.name ?? id),
    'Created': age(service.made),
    'ID': html`<code>${service.id}</code>`,
  })}</div>`;
}
