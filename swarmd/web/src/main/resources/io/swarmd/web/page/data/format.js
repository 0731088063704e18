// Formats times and amounts. A value that was not measured is a dash, never 0.

/** @type {[number, string][]} */
const TIME_UNITS = [[86_400, 'd'], [3600, 'h'], [60, 'min']];
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const MISSING = '–';

const collator = new Intl.Collator(undefined, {numeric: true});
const dateAndTime = new Intl.DateTimeFormat(undefined,
  {month: 'short', day: '2-digit', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23'});

export function now() {
  return Date.now() / 1000;
}

/**
 * Formats "3 min ago" or "in 2 h".
 *
 * @param {number} at
 */
export function relativeTime(at) {
  const seconds = Math.abs(now() - at);
  const [length, unit] = TIME_UNITS.find(([one]) => seconds >= one) ?? [1, 's'];
  const amount = `${Math.floor(seconds / length)} ${unit}`;
  return at > now() + 1 ? `in ${amount}` : `${amount} ago`;
}

/** @param {number} at */
export function exactTime(at) {
  return dateAndTime.format(at * 1000);
}

/** @param {number} [nanos] */
export function cpuCount(nanos) {
  return Math.round((nanos ?? 0) / 1e7) / 100;
}

/** @param {number} [share] 1 is 100% */
export function percent(share) {
  return share === undefined ? MISSING : `${Number((share * 100).toFixed(share < 0.1 ? 1 : 0))}%`;
}

/** @param {number} [value] */
export function decimal(value) {
  return value === undefined ? MISSING : `${Number(value.toFixed(value < 1 ? 2 : 1))}`;
}

/** @param {number} [bytes] */
export function byteSize(bytes) {
  if (bytes === undefined) {
    return MISSING;
  }
  const power = Math.max(0, BYTE_UNITS.findLastIndex((_, at) => bytes >= 1024 ** at));
  const amount = bytes / 1024 ** power;
  return `${Number(amount.toFixed(amount < 100 ? 1 : 0))} ${BYTE_UNITS[power]}`;
}

/** @param {number} [bytesPerSecond] */
export function byteRate(bytesPerSecond) {
  return bytesPerSecond === undefined ? MISSING : `${byteSize(bytesPerSecond)}/s`;
}

/** @param {number} [rate] */
export function perSecond(rate) {
  return rate === undefined ? MISSING : `${decimal(rate)}/s`;
}

/**
 * Formats "1 task", "2 tasks".
 *
 * @param {number} number
 * @param {string} noun
 */
export function plural(number, noun) {
  return `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
}

/** @param {string} text */
export function capitalize(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * Returns undefined if no value was measured.
 *
 * @param {(number | undefined)[]} values
 */
export function total(values) {
  return values.reduce((sum, value) => (value === undefined ? sum : (sum ?? 0) + value), undefined);
}

/**
 * Sorts texts naturally: w2 before w10.
 *
 * @param {string | number} one
 * @param {string | number} other
 */
export function compare(one, other) {
  return typeof one === 'number' && typeof other === 'number' ? one - other : collator.compare(`${one}`, `${other}`);
}

/**
 * @param {{name: string}} one
 * @param {{name: string}} other
 */
export function byName(one, other) {
  return compare(one.name, other.name);
}
