// Lists of nodes, with the usage of their whole machines.

import {capitalize, cpuCount} from '../data/format.js';
import {usage} from '../data/queries.js';
import {fact, index, severityRank, statusOf} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {gauge, statusDot} from './basics.js';
import {nodeLink} from './links.js';
import {dataTable} from './table.js';

/** @import {SwarmNode} from '../data/types.js' */
/** @import {Column} from './table.js' */

export function worstNodesFirst() {
  const rank = (/** @type {SwarmNode} */ node) => severityRank(statusOf('node', node));
  return index().nodes.toSorted((one, other) => rank(one) - rank(other));
}

/** @param {SwarmNode} node */
export function nodeRole(node) {
  return fact('managers').leader === node.id ? 'Leader' : capitalize(node.role);
}

/** @returns {Column<SwarmNode>[]} */
export function hostColumns(style = '') {
  const host = (/** @type {SwarmNode} */ node) => usage().hosts[node.id] ?? {};
  /** @type {(title: string, amounts: (node: SwarmNode) => [number?, number?]) => Column<SwarmNode>} */
  const column = (title, amounts) => ({
    title, style, cell: node => gauge(amounts(node)[0], amounts(node)[1]),
    sort: node => -(amounts(node)[0] ?? 0) / (amounts(node)[1] || 1),
  });
  return [column('CPU', node => [host(node).cpus, cpuCount(node.cpus)]),
    column('Memory', node => [host(node).memory, host(node).memoryTotal]),
    column('Disk', node => [host(node).diskUsed, host(node).diskTotal])];
}

/** @param {SwarmNode[]} nodes */
export function machineTable(nodes) {
  return dataTable('machines', nodes,
    [{title: 'Node', cell: node => html`${statusDot(statusOf('node', node))} ${nodeLink(node.id)}`}, ...hostColumns()]);
}
