// Volumes and their backups.

import {confirmAction} from '../actions/confirm.js';
import {request, withParams} from '../data/api.js';
import {byName, byteSize, exactTime} from '../data/format.js';
import {matchesFilter} from '../data/location.js';
import {storedVolumes} from '../data/queries.js';
import {resource} from '../data/resource.js';
import {mayManage} from '../data/rights.js';
import {findNamed, index, problems, statusOf, swarm} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {age, badge, button, card, emptyNote, loaded, notice, stacked, when} from '../parts/basics.js';
import {filterBox} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {nodeLink, objectLink} from '../parts/links.js';
import {problemList, statusPanel} from '../parts/problems.js';
import {dataTable} from '../parts/table.js';

/** @import {Resource} from '../data/resource.js' */
/** @import {Backup, BackupPlan, ClusterVolume, LocalVolume} from '../data/types.js' */
/** @import {Column} from '../parts/table.js' */

/** Each request has all nodes add up the files of their volumes. */
const MEASURE_SECONDS = 60;

/**
 * The managers' current records with the last measured sizes, and the volumes that only nodes know.
 *
 * @returns {Resource<{volumes: LocalVolume[], missing: string[]}>}
 */
function measuredVolumes() {
  /** @type {ReturnType<typeof storedVolumes>} */
  const measured = resource('volumes/measured', MEASURE_SECONDS);
  const stored = storedVolumes();
  if (!stored.data) {
    return stored;
  }
  const copies = Map.groupBy([...stored.data.volumes, ...measured.data?.volumes ?? []], one => `${one.name} ${one.node}`);
  const volumes = [...copies.values()].map(([current, sized]) => ({...sized, ...current})).sort(byName);
  return {data: {volumes, missing: measured.error ? [measured.error] : measured.data?.missing ?? []}};
}

/** @param {LocalVolume} volume */
function volumeStatusCell(volume) {
  const isPinnedHere = storedVolumes().data?.volumes.some(one => one.name === volume.name && one.node === volume.node);
  const status = statusOf('volume', volume);
  return isPinnedHere ? html`${badge(status)}<small>${status.level === 'ok' ? '' : status.reason}</small>` : volume.status;
}

/** @param {LocalVolume[]} volumes */
export function volumeTable(volumes) {
  /** @type {Column<LocalVolume>} */
  const size = {title: 'Size', cell: one => byteSize(one.size), sort: one => one.size, style: 'wide number'};
  return dataTable('volumes', volumes, [
    {title: 'Volume', cell: one => objectLink('volume', one.name), sort: one => one.name, style: 'text'},
    {title: 'Status', cell: volumeStatusCell, style: 'text'},
    {title: 'Node', cell: one => nodeLink(one.node, one.nodeName), sort: one => one.nodeName},
    {title: 'Services', cell: one => stacked(one.services.map(name => objectLink('service', name))), style: 'wide'},
    {title: 'Safe backup', cell: one => safeBackup(one.backup), sort: one => one.backup?.safe, style: 'wide muted'},
    {title: 'Last test', cell: one => lastTest(one.backup), sort: one => one.backup?.tested, style: 'wide muted'},
    {title: 'Next backup', cell: one => age(one.backup?.next), sort: one => one.backup?.next, style: 'wide muted'},
    ...volumes.some(one => one.size !== undefined) ? [size] : [],
  ]);
}

/**
 * Only a backup that outlives its node protects the data.
 *
 * @param {BackupPlan | undefined} plan
 */
function safeBackup(plan) {
  if (plan?.safe) {
    return age(plan.safe);
  }
  return plan?.last ? html`none<small>The last one may be lost with its node.</small>` : 'none';
}

/** @param {BackupPlan | undefined} plan */
function lastTest(plan) {
  return plan?.test ? html`${plan.test}<small>${age(plan.tested)}</small>` : '';
}

/** @param {ClusterVolume[]} volumes */
function clusterVolumeTable(volumes) {
  const users = (/** @type {ClusterVolume} */ volume) => index().services
    .filter(service => service.volumes?.some(source => source === volume.name || source === `group:${volume.group}`));
  return card('Cluster volumes', dataTable('cluster volumes', volumes.toSorted(byName), [
    {title: 'Volume', cell: one => html`${one.name}<small>${statusOf('volume', one).reason}</small>`, style: 'text'},
    {title: 'Status', cell: one => badge(statusOf('volume', one))},
    {title: 'Driver', cell: one => one.driver, style: 'wide'},
    {title: 'Services', cell: one => stacked(users(one).map(service => objectLink('service', service.name))), style: 'wide'},
    {title: 'Nodes', cell: one => stacked((one.nodes ?? []).map(id => nodeLink(id))), style: 'wide'},
    {title: 'Size', cell: one => byteSize(one.size), sort: one => one.size, style: 'wide number'},
  ]));
}

export function volumesPage() {
  const source = measuredVolumes();
  const cluster = [...swarm.volumes.values()].filter(one => matchesFilter(one.name, one.group, one.driver));
  return pageWith('Volumes', {}, html`${problemList(problems().filter(problem => problem.kind === 'backup'))}
    ${source.data?.missing.map(why => notice('warning', `Some volumes may be missing. ${why}`))}
    <div class="toolbar">${filterBox('Filter volumes')}</div>
    <div class="card">${loaded(source, ({volumes}) =>
      volumeTable(volumes.filter(one => matchesFilter(one.name, one.nodeName, ...one.services))))}</div>
    ${when(swarm.volumes.size, () => clusterVolumeTable(cluster))}`);
}

/**
 * Each request reads the target, so the list is loaded again only after a backup.
 *
 * @param {string} volume
 * @param {BackupPlan} plan
 */
function backupTable(volume, plan) {
  const path = withParams('volumes/backups', {volume});
  /** @type {Resource<{backups: Backup[]}>} */
  const source = resource(`${path} ${plan.last}`, Infinity, () => request(path));
  const restore = (/** @type {Backup} */ backup) => confirmAction(
    {name: 'restore', verb: 'Restore', subject: volume, isDestructive: true, body: () => ({volume, backup: backup.id})});
  return loaded(source, ({backups}) => dataTable('backups', backups, [
    {title: 'Created', cell: one => html`${exactTime(one.at)}<small>${one.note}</small>`, sort: one => one.at, style: 'text'},
    {title: 'Age', cell: one => age(one.at), style: 'wide muted'},
    {title: 'ID', cell: one => html`<code>${one.id.slice(0, 8)}</code>`, style: 'wide muted'},
    {title: 'Size', cell: one => byteSize(one.size), sort: one => one.size, style: 'number'},
    {title: 'Action', cell: one => when(mayManage(), () => button('Restore', () => restore(one), 'small')), style: 'number'},
  ]));
}

/** @param {string} name */
export function volumePage(name) {
  const parent = html`<a href="#/volumes">Volumes</a>`;
  const cluster = findNamed(swarm.volumes, name);
  if (cluster) {
    return pageWith(cluster.name, {parent}, clusterVolumeTable([cluster]));
  }
  const status = statusOf('volume', {name});
  const source = measuredVolumes();
  const copies = source.data?.volumes.filter(one => one.name === name) ?? [];
  const plan = copies.find(one => one.backup)?.backup;
  const backUp = () => confirmAction({name: 'backup', verb: 'Back up', subject: name, body: () => ({volume: name})});
  return pageWith(name, {
    parent, status,
    summary: [plan?.target && `Backups to ${plan.target}`, plan?.schedule && html`<code>${plan.schedule}</code>`, plan?.running],
    actions: when(plan && mayManage(), () => button('Back up now', backUp, 'primary')),
  }, html`${statusPanel(status)}<div class="card">${loaded(source, () => volumeTable(copies))}</div>
    ${when(copies.length, () => card('Backups', plan ? backupTable(name, plan)
      : emptyNote('No backups are configured. Add a backup target, and run "swarmctl backup enable".')))}`);
}
