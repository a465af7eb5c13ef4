import { expect, test } from 'vitest';
import { moment } from './format';
import { describeGap, historyState } from './history';
import { toneOf } from './tone';

const responding = { state: 'ok', reason: '', kind: 'sqlite', redundant: null, complete: true };

test('a database that responds is not shown as ok while history is at risk', () => {
  const states = [
    responding,
    { ...responding, redundant: false },
    { ...responding, redundant: false, complete: false },
    { ...responding, state: 'down', complete: false },
  ].map(historyState);

  expect(states).toEqual(['ok', 'not-redundant', 'incomplete', 'down']);
  expect(states.map(toneOf)).toEqual(['ok', 'warn', 'warn', 'bad']);
});

test('a gap names its node and period', () => {
  const [from, to] = ['2026-11-01T12:00:00Z', '2026-11-01T14:00:00Z'];

  expect(describeGap({ source: 'file', name: 'a', from, to, problem: 'Node a is down.' })).toBe(
    `SQLite file of node a from ${moment(from)} until ${moment(to)}: Node a is down.`,
  );
});
