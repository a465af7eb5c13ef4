import { expect, test } from 'vitest';
import { changed } from '../../pages/policyDraft';
import { kindOf, suggestedFleetPolicy, withKind } from './fleetItems';
import { ancestorsOf, lastBackupOf, rpoOf, summarizeFleet } from './fleetText';

const job = (lastBackup: string | null, rpoMet: boolean | null = null) => ({ lastBackup, rpoMet });

test('a machine is only as protected as its worst job', () => {
  const [early, late] = ['2026-01-01T12:00:00+02:00', '2026-01-01T11:00:00Z'];
  expect(lastBackupOf({ jobs: [job(late), job(early)] })).toBe(early);
  expect(lastBackupOf({ jobs: [job(late), job(null)] })).toBeNull();
  expect(rpoOf({ jobs: [job(late, true), job(early, false)] })).toBe('missed');
  expect(rpoOf({ jobs: [job(null, true)] })).toBe('no-backup');
  expect(rpoOf({ jobs: [] })).toBe('no-policy');
});

test('an unreachable fleet is not healthy', () => {
  expect(summarizeFleet({ reachable: false, machines: 0, healthy: 0 }).tone).toBe('bad');
});

test('a drive letter gets its colon only on Windows', () => {
  expect(ancestorsOf('/C/Users', true)).toEqual([
    { name: 'C:', path: '/C' },
    { name: 'Users', path: '/C/Users' },
  ]);
  expect(ancestorsOf('/C', false)[0]?.name).toBe('C');
});

test('the policy form keeps fleet items, and a new kind keeps their machines', () => {
  const policy = suggestedFleetPolicy('web-*');
  expect(changed(policy, ['schedule', 'when'], 'every 1h').fleet).toEqual(policy.fleet);
  const item = withKind({ label: 'sql', paths: ['/a'], exclude: ['b'] }, 'command');
  expect(item).toEqual({ label: 'sql', command: '' });
  expect(kindOf(item)).toBe('command');
});
