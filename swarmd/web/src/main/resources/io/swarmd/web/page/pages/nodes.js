// All nodes, and one node.

import {addNode, nodeActions} from '../actions/node.js';
import {byteSize, capitalize, cpuCount, plural} from '../data/format.js';
import {matchesFilter} from '../data/location.js';
import {storedVolumes, usage} from '../data/queries.js';
import {seesAll} from '../data/rights.js';
import {findNamed, problems, severityRank, statusOf, swarm} from '../data/state.js';
import {taskName, tasksOn} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {age, badge, button, card, emptyNote, factList, when} from '../parts/basics.js';
import {filterBox, tabs} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {nodeLink} from '../parts/links.js';
import {hostColumns, nodeRole, worstNodesFirst} from '../parts/node-table.js';
import {lossCard, problemList, statusPanel} from '../parts/problems.js';
import {dataTable} from '../parts/table.js';
import {taskTable} from '../parts/task-table.js';
import {networkCharts, timelineView} from '../parts/timeline.js';
import {volumeTable} from './volumes.js';

/** @import {SwarmNode} from '../data/types.js' */

/** @param {SwarmNode} node */
function nodeLabels(node) {
  return Object.entries(node.labels ?? {}).map(label => label.join('='));
}

export function nodesPage() {
  const status = (/** @type {SwarmNode} */ node) => statusOf('node', node);
  const shown = worstNodesFirst().filter(node => matchesFilter(node.name, node.address, node.role, ...nodeLabels(node)));
  return pageWith('Nodes', {actions: when(seesAll(), () => button('Add node', addNode, 'primary'))}, html`
    ${problemList(problems().filter(problem => ['node', 'managers', 'quorum', 'upgrade', 'path'].includes(problem.kind)))}
    <div class="toolbar">${filterBox('Filter nodes')}</div>
    <div class="card">${dataTable('nodes', shown, [
      {title: 'Node', cell: node => html`${nodeLink(node.id)}<small>${node.address}</small>`, sort: node => node.name},
      {title: 'Status', cell: node => badge(status(node)), sort: node => severityRank(status(node))},
      {title: 'Role', cell: nodeRole, sort: nodeRole},
      {title: 'Tasks', cell: node => tasksOn(node).length, sort: node => tasksOn(node).length},
      ...hostColumns('wide'),
      {title: 'Labels', cell: node => nodeLabels(node).map(label => html`<span class="tag">${label}</span> `),
        style: 'wide text'},
    ])}</div>
    ${lossCard()}`);
}

/** @param {string} nameOrId */
export function nodePage(nameOrId) {
  const node = findNamed(swarm.nodes, nameOrId);
  const parent = html`<a href="#/nodes">Nodes</a>`;
  if (!node) {
    return pageWith(nameOrId, {parent}, emptyNote('This node is not in the swarm.'));
  }
  const status = statusOf('node', node);
  const volumes = storedVolumes().data?.volumes.filter(volume => volume.node === node.id) ?? [];
  return pageWith(node.name, {
    parent, status, summary: [nodeRole(node), node.address, plural(tasksOn(node).length, 'task')], actions: nodeActions(node),
  }, html`${statusPanel(status)}
    <div class="card">${factList(Object.fromEntries(hostColumns().map(column => [column.title, column.cell(node)])))}</div>
    ${lossCard({node: node.id})}
    ${tabs({
      Tasks: () => html`${when(volumes.length, () => card('Pinned volumes', volumeTable(volumes)))}
        <div class="card">${taskTable(tasksOn(node), usage({node: node.id}))}</div>`,
      Timeline: () => timelineView({node: node.id}, networkCharts(usage({node: node.id}))),
      Details: () => nodeFacts(node),
    })}`);
}

/** @param {SwarmNode} node */
function nodeFacts(node) {
  const users = (/** @type {string} */ gpu) => tasksOn(node).filter(task => task.gpus?.includes(gpu)).map(taskName).join(', ');
  const host = usage().hosts[node.id];
  return html`<div class="card">${factList({
    'Availability': capitalize(node.availability),
    'CPUs reserved': `${cpuCount(node.reservedCpus)} of ${cpuCount(node.cpus)}`,
    'Memory reserved': `${byteSize(node.reservedMemory ?? 0)} of ${byteSize(node.memory)}`,
    'Disk used': host?.diskTotal && `${byteSize(host.diskUsed)} of ${byteSize(host.diskTotal)}`,
    'GPUs': node.gpus?.map(gpu => `${gpu}: ${users(gpu) || 'free'}`),
    'Devices': node.devices,
    'Platform': node.os && `${node.os}/${node.architecture}`,
    'Host name': node.host,
    'Docker Engine': node.engine,
    'swarmd version': node.version,
    'Labels': nodeLabels(node),
    'Joined': age(node.made),
    'ID': html`<code>${node.id}</code>`,
  })}</div>`;
}
