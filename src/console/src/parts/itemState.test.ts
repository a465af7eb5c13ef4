import { expect, test } from 'vitest';
import { stateOf, urgencyOf } from './itemState';

test('an overdue item without an RPO is shown as overdue, before those that are only unknown', () => {
  const overdue = { state: 'unknown', overdue: true } as const;

  expect(stateOf(overdue)).toBe('overdue');
  expect(urgencyOf(overdue)).toBeLessThan(urgencyOf({ state: 'unknown', overdue: false }));
});

test('a missed RPO keeps its state', () => {
  expect(stateOf({ state: 'broken', overdue: true })).toBe('broken');
});
