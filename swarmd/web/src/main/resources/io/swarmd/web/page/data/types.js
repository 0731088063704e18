// What the server sends. Times are seconds since 1970. In live items, zeros and empty values are left out.

/** @typedef {'critical' | 'warning' | 'unknown' | 'progress' | 'ok' | 'idle'} Level */

/**
 * The managers' verdict on an object.
 *
 * @typedef {object} Status
 * @property {string} kind
 * @property {string} [object] the id of a node or service, also of a route's service
 * @property {string} name
 * @property {string} state
 * @property {Level} level
 * @property {string} [reason]
 * @property {number} [since]
 * @property {string} [next] the next step
 * @property {string} [action] the name of the action that would fix it
 * @property {number} [rollbackTo] the last good version, unless it is the previous one
 * @property {string} [cause] equal for problems with one cause
 * @property {number} [rank] a problem's place in the managers' order
 * @property {string} [task] the id of the task whose output explains it
 * @property {number} [running]
 * @property {number} [desired]
 * @property {string} [schedule]
 * @property {number} [nextRun]
 * @property {string} [lastResult]
 */

/** @typedef {{id: string, name: string, stack?: string, made?: number}} Named */

/**
 * @typedef {Named & {role: string, state: string, availability: string, host?: string, address?: string, os?: string,
 *   architecture?: string, engine?: string, version?: string, cpus?: number, memory?: number, reservedCpus?: number,
 *   reservedMemory?: number, gpus?: string[], devices?: string[], labels?: Record<string, string>}} SwarmNode
 */

/**
 * @typedef {{update?: string, updateMessage?: string, servingSet?: number, nextSet?: number, keeps?: boolean, trial?: boolean,
 *   trialVersion?: number, canaries?: string[], countsErrors?: boolean, ofDeploy?: boolean}} Rollout
 * @typedef {{scaleReason?: string, scaleRule?: string, scaleMin?: number, scaleMax?: number, scaleCpu?: number,
 *   scaleMemory?: number, scaleRequests?: number, scaleChange?: string, scaleChanged?: number}} Autoscaling
 * @typedef {Named & Rollout & Autoscaling & {mode: string, image?: string, replicas?: number, version?: number,
 *   foreign?: boolean, ports?: string[], networks?: Record<string, string>, secrets?: string[], configs?: string[],
 *   volumes?: string[], constraints?: string[], sticky?: string, reservedCpus?: number, reservedMemory?: number,
 *   cpuLimit?: number, memoryLimit?: number, rollback?: boolean}} Service
 */

/**
 * @typedef {{id: string, name?: string, service?: string, slot?: number, node?: string, state: string, ends?: boolean,
 *   since?: number, error?: string, exit?: number, version?: number, set?: number, gpus?: string[]}} Task
 * @typedef {Task & {made?: number, image?: string, container?: string, oom?: boolean, health?: string,
 *   addresses?: string[]}} TaskDetail
 */

/**
 * @typedef {Named & {subnets?: string[], driver?: string, ingress?: boolean, internal?: boolean, attachable?: boolean}} Network
 * @typedef {Named & {group?: string, driver?: string, size?: number, nodes?: string[]}} ClusterVolume
 * @typedef {{schedule?: string, target?: string, last?: number, next?: number, running?: string, safe?: number, test?: string,
 *   tested?: number}} BackupPlan
 * @typedef {{name: string, node: string, nodeName: string, status: string, services: string[], size?: number,
 *   changed?: number, backup?: BackupPlan}} LocalVolume
 * @typedef {{id: string, at: number, size?: number, note?: string}} Backup
 */

/**
 * @typedef {{name: string, url?: string, service: string, serviceName: string, target: string, issuer: string, expires?: number,
 *   requests?: number, errors?: number, millis?: number, warnings: string[],
 *   checks: {name: string, level: Level, detail: string}[]}} Route
 */

/**
 * @typedef {{cpus?: number, memory?: number, received?: number, sent?: number,
 *   requests?: {bad: number, all: number, problem: string}}} Use
 * @typedef {{cpus?: number, memory?: number, memoryTotal?: number, diskUsed?: number, diskTotal?: number}} HostUse
 * @typedef {{services: Partial<Record<string, Use>>, tasks: Partial<Record<string, Use>>,
 *   hosts: Partial<Record<string, HostUse>>, history: (Use & {ago: number})[]}} Usage
 */

/**
 * @typedef {{at: number, type: string, level: Level, kind: string, name: string, task?: string, user?: string,
 *   text: string}} SwarmEvent
 * @typedef {'cpus' | 'memory' | 'requests' | 'errors'} Metric
 * @typedef {{at: number[]} & Record<Metric, (number | null)[]>} UsageHistory
 * @typedef {{service?: string, stack?: string, node?: string, task?: string}} Scope services and stacks by name, others by id
 */

/**
 * @typedef {{at: string, task: string, name: string, error: boolean, text: string}} LogLine its time sorts as text
 * @typedef {{lines: LogLine[], more: boolean, warnings: string[]}} LogPage
 */

/**
 * @typedef {{number: number, state: string, level: Level, created?: number, author?: string, changes?: string, detail?: string,
 *   notes?: string[], base?: number, kept?: boolean, service?: string, task?: string}} Revision with the task that failed
 * @typedef {{service: string, field: string, before?: string, after?: string}} Difference
 */

/**
 * @typedef {{number: number, since: number, changes: string, update: string}} Version
 * @typedef {{changes: string[], warnings: string[], command: string, refusal?: string, seen?: number}} Plan
 * @typedef {{name: string, admin: boolean, operator: boolean, viewer: boolean, session: boolean, teams: string[]}} User
 * @typedef {{change: boolean, manage: boolean, joinTokens: boolean, why?: string}} Rights
 * @typedef {{title: string, content: unknown}} Page
 */

export {};
