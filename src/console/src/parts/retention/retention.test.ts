import { expect, test } from 'vitest';
import type { RetentionReport } from '../../api/policies';
import { describeExpiry, isLoss } from './retentionText';

const nothing: RetentionReport = {
  vault: 'office',
  restorePoints: 0,
  alreadyDue: 0,
  logSnapshots: 0,
  expiring: [],
  unmanaged: [],
};

test('an expiry names the count, the vault and the oldest restore point that stays', () => {
  const { title, details } = describeExpiry({ ...nothing, restorePoints: 2, oldestKept: '2026-06-15T12:00:00Z' });

  expect(title).toBe('2 restore points will expire in vault office');
  expect(details).toEqual([expect.stringContaining('from 2026-06-1')]);
});

test('expiring logs are a loss, and points that are due anyway are not', () => {
  expect(isLoss({ ...nothing, logSnapshots: 1 })).toBe(true);
  expect(isLoss({ ...nothing, alreadyDue: 3 })).toBe(false);
});
