import { expect, it } from 'vitest';
import { figure, figureName, moment } from './format';
import { statusOf, summarizeJobs } from './jobStatus';
import { toneOf } from './tone';

it('gives healthy, retrying and blocked jobs different colors', () => {
  const tones = (['scheduled', 'retrying', 'blocked'] as const).map((status) =>
    toneOf(statusOf({ state: 'waiting', status })),
  );

  expect(tones).toEqual(['ok', 'warn', 'bad']);
});

it('does not report all as well while a job has a problem', () => {
  for (const problem of ['failed24h', 'retrying', 'blocked', 'incomplete']) {
    expect(summarizeJobs({ running: 0, [problem]: 1 }).tone).toBe('warn');
  }
  expect(summarizeJobs({ running: 2, blocked: 1 }).value).toBe('1 blocked');
  expect(summarizeJobs({ running: 2, paused: 1 })).toEqual({ tone: 'ok', value: '2 running', text: '1 paused' });
});

it('shows a Unix time as a time, and names figures without their unit', () => {
  expect(figure('snapshotUnixSeconds', 1_800_000_000)).toBe(moment(1_800_000_000_000, true));
  expect(figure('incremental', 1)).toBe('Yes');
  expect(['snapshotUnixSeconds', 'restoreMilliseconds', 'bytesAdded'].map(figureName)).toEqual([
    'Snapshot time',
    'Restore time',
    'Bytes added',
  ]);
});
