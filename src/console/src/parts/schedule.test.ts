import { afterEach, expect, test, vi } from 'vitest';
import { moment } from './format';
import { describeSchedule, parseSchedule, scheduleInWords } from './schedule';
import { browserZone, parseWithLocalTimes } from './timeZone';

afterEach(() => void vi.restoreAllMocks());

test.each([
  ['5 2 * * *', 'Daily at 02:05'],
  ['0 22 * * 1-5', 'Weekdays at 22:00'],
  ['0 6 * * 0', 'Sundays at 06:00'],
  ['0 4 1 * *', 'Monthly on day 1 at 04:00'],
  ['every 1h', 'Every hour'],
  ['every 15m', 'Every 15 minutes'],
  ['on-demand', 'On demand'],
  ['0 2 1 * 3', '0 2 1 * 3'],
  ['every 90s', 'every 90s'],
])('%s reads as %s, and back', (when, words) => {
  expect([describeSchedule(when).words, parseSchedule(words)]).toEqual([words, when]);
});

test('a time of day names its zone if the browser is in another', () => {
  const options = { ...Intl.DateTimeFormat().resolvedOptions(), timeZone: 'Asia/Calcutta' };
  vi.spyOn(Intl.DateTimeFormat.prototype, 'resolvedOptions').mockReturnValue(options);
  expect(browserZone()).toBe('Asia/Kolkata');
  expect(scheduleInWords('0 2 * * *')).toBe('Daily at 02:00 (UTC)');
  expect(scheduleInWords('0 2 * * *', 'Asia/Kolkata')).toBe('Daily at 02:00');
});

test('sentences get local times, and data stays as it is', () => {
  vi.spyOn(Date.prototype, 'getTimezoneOffset').mockReturnValue(-60);
  const utc = 'retried at 2026-01-05 23:31:02 UTC.';
  expect(parseWithLocalTimes(JSON.stringify({ reason: utc, path: utc }))).toEqual({
    reason: `retried at ${moment('2026-01-05T23:31:02Z', 'seconds')} UTC+1.`,
    path: utc,
  });
});
