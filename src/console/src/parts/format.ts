const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function bytes(value: number | null | undefined): string {
  if (value === null || value === undefined || !Number.isFinite(value)) return '–';
  let amount = Math.abs(value);
  let unit = 0;
  while (amount >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit++;
  }
  const digits = unit === 0 || amount >= 100 ? 0 : amount >= 10 ? 1 : 2;
  return `${value < 0 ? '−' : ''}${amount.toFixed(digits)} ${units[unit]}`;
}

/** 850 ms, 1.1 s, 4 min, 3 h 10 min, 2 d 4 h. */
export function duration(seconds: number | null | undefined): string {
  if (seconds === null || seconds === undefined || !Number.isFinite(seconds)) return '–';
  if (seconds < 0) return `−${duration(-seconds)}`;
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  if (seconds < 10) return `${trim(seconds.toFixed(1))} s`;
  if (seconds < 90) return `${Math.round(seconds)} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 90) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return minutes % 60 ? `${hours} h ${minutes % 60} min` : `${hours} h`;
  const days = Math.floor(hours / 24);
  return hours % 24 && days < 14 ? `${days} d ${hours % 24} h` : `${days} d`;
}

const trim = (text: string) => text.replace(/\.0$/, '');

export const milliseconds = (value: number | null | undefined) => duration(value === null || value === undefined ? value : value / 1000);

export const rate = (bytesPerSecond: number | null | undefined) => (bytesPerSecond ? `${bytes(bytesPerSecond)}/s` : '–');

const two = (value: number) => String(value).padStart(2, '0');

/** UTC, UTC+1, UTC−3:30: how far the reader's clock is from UTC at a time. */
export function offset(time: Date): string {
  const minutes = -time.getTimezoneOffset();
  if (minutes === 0) return 'UTC';
  const [hours, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `UTC${minutes < 0 ? '−' : '+'}${hours}${rest ? `:${two(rest)}` : ''}`;
}

/** The reader's time zone, which all times are in: Europe/Berlin, UTC+1. */
export function zoneName(): string {
  const [name, now] = [Intl.DateTimeFormat().resolvedOptions().timeZone, offset(new Date())];
  return !name || name === now ? now : `${name}, ${now}`;
}

/** 2026-11-21 16:04, in the reader's time zone; whole: 2026-11-21 16:04:09 UTC+1. */
export function moment(at: string | number | Date | null | undefined, precision: boolean | 'seconds' = false): string {
  if (at === null || at === undefined) return '–';
  const time = new Date(at);
  if (Number.isNaN(time.getTime())) return '–';
  const day = `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())}`;
  return `${day} ${two(time.getHours())}:${two(time.getMinutes())}${precision ? `:${two(time.getSeconds())}` : ''}${precision === true ? ` ${offset(time)}` : ''}`;
}

/** 4 min ago, in 2 h. */
export function relative(at: string | null | undefined, now: number): string {
  if (!at) return '–';
  const seconds = (now - new Date(at).getTime()) / 1000;
  if (Number.isNaN(seconds)) return '–';
  if (Math.abs(seconds) < 5) return 'now';
  return seconds > 0 ? `${duration(Math.round(seconds))} ago` : `in ${duration(Math.round(-seconds))}`;
}

/** The first of many names, and how many there are beside them. */
export const some = (names: string[], most = 8) => (names.length <= most + 1 ? names.join(', ') : `${names.slice(0, most).join(', ')} and ${names.length - most} more`);

export const count = (value: number, one: string, many = `${one}s`) => `${value} ${value === 1 ? one : many}`;

/** camelCase or dotted words as people write them. */
export function words(name: string): string {
  const spaced = name.replace(/([a-z0-9])([A-Z])/g, '$1 $2').replace(/[-_.]/g, ' ').toLowerCase();
  return spaced.charAt(0).toUpperCase() + spaced.slice(1);
}

const flags = new Set(['incremental', 'incomplete', 'partial', 'cancelled', 'booted', 'archiveFailing']);
const figureNames = new Map([['milliseconds', 'Work time (last attempt)'], ['waitedMilliseconds', 'Time between attempts'], ['waitingSinceUnixMilliseconds', 'Waiting since']]);

/** The label of a figure, whose value already shows the unit. */
export const figureName = (name: string): string => figureNames.get(name) ?? words(name.replace(/(Unix)?(Milliseconds|Seconds)$/, 'Time'));

/** A number named like the service names it: …Bytes, …Seconds, …Ms, or a count. */
export function figure(name: string, value: number): string {
  if (name.endsWith('UnixSeconds')) return moment(value * 1000, true);
  if (name.endsWith('UnixMilliseconds')) return moment(value, true);
  if (flags.has(name)) return value ? 'Yes' : 'No';
  if (/bytes/i.test(name)) return bytes(value);
  if (/([mM]illiseconds|Ms)$/.test(name)) return milliseconds(value);
  if (/seconds$/i.test(name)) return duration(value);
  return value.toLocaleString('en');
}
