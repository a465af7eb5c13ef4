import { expect, it } from 'vitest';
import { movedTo } from '../api/live';
import { sameDay, monthDays } from './days';
import { bytes, duration, figure, moment, offset, relative, some, words } from './format';
import { match } from './router';
import { changedTags } from './SnapshotActions';
import { axisScale, inUnit, lineEvery } from './units';

it('writes durations as people say them', () => {
  expect([0.0321, 1.1, 59, 240, 11400, 187200, 2592000].map(duration)).toEqual(['32 ms', '1.1 s', '59 s', '4 min', '3 h 10 min', '2 d 4 h', '30 d']);
  expect(duration(null)).toBe('–');
});

it('writes sizes and figures in their units', () => {
  expect([0, 1023, 1536, 12 * 1024 ** 3].map(bytes)).toEqual(['0 B', '1023 B', '1.50 KiB', '12.0 GiB']);
  expect(figure('addedBytes', 2048)).toBe('2.00 KiB');
  expect(figure('bytesRead', 2048)).toBe('2.00 KiB');
  expect(figure('milliseconds', 90_000)).toBe(figure('tookMs', 90_000));
  expect(figure('files', 48213)).toBe('48,213');
  expect(words('worst30dSeconds')).toBe('Worst30d seconds');
});

it('names some of many', () => {
  expect(some(['a', 'b', 'c'], 2)).toBe('a, b, c');
  expect(some(['a', 'b', 'c', 'd'], 2)).toBe('a, b and 2 more');
});

it('says of a whole time in which zone it is', () => {
  const zone = (minutes: number) => offset({ getTimezoneOffset: () => -minutes } as Date);

  expect([0, 60, 330, -210].map(zone)).toEqual(['UTC', 'UTC+1', 'UTC+5:30', 'UTC−3:30']);
  expect(moment('2026-11-21T16:04:09Z', true)).toMatch(/^2026-11-\d\d \d\d:\d\d:09 UTC/);
  expect(moment('2026-11-21T16:04:09Z')).toMatch(/:\d\d$/);
});

it('says how far away a time is', () => {
  const now = Date.parse('2026-11-21T16:00:00Z');

  expect(relative('2026-11-21T15:56:00Z', now)).toBe('4 min ago');
  expect(relative('2026-11-21T18:00:00Z', now)).toBe('in 2 h');
});

it('shows whole weeks of a month, also over a change of clocks', () => {
  for (let month = 0; month < 12; month++) {
    const days = monthDays(new Date(2026, month, 1));

    expect(days.length % 7).toBe(0);
    expect(days[0]?.getDay()).toBe(1);
    expect(days.filter(day => day.getMonth() === month)).toHaveLength(new Date(2026, month + 1, 0).getDate());
    expect(days.some((day, i) => i > 0 && sameDay(day, days[i - 1] ?? day))).toBe(false);
  }
});

it('finds names in a path, whatever they hold', () => {
  expect(match('/roles/:role', '/roles/a%2Fb')).toEqual({ role: 'a/b' });
  expect(match('/roles/:role', '/roles/%')).toBeNull();
  expect(match('/roles/:role', '/roles/a/edit')).toBeNull();
});

it('says that the service moved only when it is on another node', () => {
  const at = (node: string, outageSeconds: number | null = null) => ({ node, epoch: '1', since: '', movedFrom: null, outageSeconds });

  expect(movedTo(null, at('a'), 500)).toBeNull();
  expect(movedTo(at('a'), at('a', 1.1), 500)).toBeNull();
  expect(movedTo(at('a'), at('b', 1.1), 500)).toEqual({ to: 'b', seconds: 1.1 });
  expect(movedTo(at('a'), at('b'), 900)).toEqual({ to: 'b', seconds: 0.9 });
});

it('tells what has to be done to tags so that they are those in a text', () => {
  expect(changedTags(['a', 'b'], 'b, c,')).toEqual({ add: ['c'], remove: ['a'] });
  expect(changedTags(['a'], ' a ')).toEqual({ add: [], remove: [] });
});

it('draws the lines of an axis of times at times that people say', () => {
  expect([4 * 60 + 20, 0.9, 3 * 86400].map(largest => lineEvery(largest, 'seconds'))).toEqual([60, 0.5, 43200]);
  expect([lineEvery(100, 'bytes/s'), lineEvery(0, 's')]).toEqual([32, undefined]);
  expect(inUnit(0, 'bytes/s')).toBe('0 B/s');
});

it.each(['seconds', 'ms', 'bytes'])('no label of an axis in %s is repeated', unit => {
  for (let largest = 1; largest < 1e8; largest *= 1.1) {
    const { interval = 0, max = 0 } = axisScale(largest, unit);
    const labels = Array.from({ length: Math.round(max / interval) + 1 }, (_, i) => inUnit(i * interval, unit));
    expect(labels).toEqual([...new Set(labels)]);
  }
});
