// Formats times, amounts and states.

const NANOS = 1e9;
const UNITS = [[86400, 'd'], [3600, 'h'], [60, 'min'], [1, 's']];
const GIB = 1024 ** 3;
const MIB = 1024 ** 2;
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** Formats a duration in its largest unit: "3 min". */
export function span(seconds) {
  const whole = Math.max(0, Math.round(seconds));
  const [size, unit] = UNITS.find(([one]) => whole >= one) ?? UNITS.at(-1);
  return `${Math.floor(whole / size)} ${unit}`;
}

/** Formats the age of a time in seconds since 1970; empty for an unknown one. */
export function ago(at) {
  return at ? span(Date.now() / 1000 - at) : '';
}

/** Formats an exact date and time. */
export function moment(at) {
  return at ? new Date(at * 1000).toLocaleString(undefined, {dateStyle: 'medium', timeStyle: 'medium'}) : '';
}

/** Formats the time of day. */
export function clock(at) {
  return new Date(at * 1000).toLocaleTimeString();
}

export function cpus(nanos) {
  return String(Math.round((nanos ?? 0) / NANOS * 100) / 100);
}

export function memory(bytes) {
  const amount = bytes ?? 0;
  return amount >= GIB ? `${Math.round(amount / GIB * 10) / 10} GiB` : `${Math.round(amount / MIB)} MiB`;
}

/** Formats CPU usage in percent of a core, as "docker stats" does. Like the next two, it gives a dash for missing values. */
export function percent(processors) {
  return processors === undefined ? '-' : `${Number((processors * 100).toFixed(processors < 0.1 ? 1 : 0))}%`;
}

/** Formats bytes in their largest unit: "1.5 KiB". */
export function size(bytes) {
  if (bytes === undefined) {
    return '-';
  }
  const power = Math.max(0, BYTE_UNITS.findLastIndex((unit, at) => bytes >= 1024 ** at));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${BYTE_UNITS[power]}`;
}

export function rate(bytesPerSecond) {
  return bytesPerSecond === undefined ? '-' : `${size(bytesPerSecond)}/s`;
}

/** Formats "1 task", "2 tasks". */
export function count(number, one, many = `${one}s`) {
  return `${number.toLocaleString('en')} ${number === 1 ? one : many}`;
}

const collator = new Intl.Collator(undefined, {numeric: true});

/** Sorts names naturally: w2 before w10. */
export function byName(one, other) {
  return collator.compare(one.name ?? '', other.name ?? '') || (one.id < other.id ? -1 : 1);
}
