import { bytes, duration, rate } from './format';

/** A value of a series, in the unit that the service named. */
export function inUnit(value: number, unit: string): string {
  if (/bytes?(\/s|persecond)/i.test(unit) || unit === 'B/s') return value === 0 ? '0 B/s' : rate(value);
  if (/^bytes?$/i.test(unit) || unit === 'B') return bytes(value);
  if (/^(s|seconds?)$/i.test(unit)) return duration(value);
  if (/^(ms|milliseconds?)$/i.test(unit)) return duration(value / 1000);
  const shown = Number.isInteger(value) ? value.toLocaleString('en') : Math.abs(value) < 0.1 ? value.toPrecision(2) : value.toFixed(2);
  if (/^ratio$/i.test(unit)) return `${shown} : 1`;
  return unit ? `${shown} ${unit}` : shown;
}

const steps = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300, 600, 1800, 3600, 7200, 21600, 43200, 86400, 2 * 86400, 7 * 86400, 14 * 86400, 30 * 86400, 90 * 86400, 365 * 86400];

/** How far apart the lines of an axis are, so that each has a number of its own that people say: of times 5 min and not 250 s. Undefined where tens do. */
export function lineEvery(largest: number, unit: string): number | undefined {
  if (/^bytes/i.test(unit) && largest > 0) return 2 ** Math.max(0, Math.ceil(Math.log2(largest / 6)));
  const perSecond = /^(s|seconds?)$/i.test(unit) ? 1 : /^(ms|milliseconds?)$/i.test(unit) ? 1000 : 0;
  if (perSecond === 0 || !(largest > 0)) return undefined;
  const seconds = largest / perSecond;
  // From 90 s on, labels are whole minutes, so half minutes would repeat them.
  const step = steps.find(step => seconds / step <= 6 && (step >= 60 || seconds <= 60));
  return step && step * perSecond;
}

/** Ends the axis on a line: a maximum between two lines would be rounded to the label of one of them. */
export function axisScale(largest: number, unit: string): { interval?: number; max?: number } {
  if (largest === 0) return { interval: 1, max: 1 };
  const interval = lineEvery(largest, unit);
  return interval ? { interval, max: Math.ceil(largest / interval) * interval } : {};
}
