import { expect, test } from 'vitest';
import type { ClusterStatus } from '../../api/cluster';
import type { Overview } from '../../api/management';
import { isProtected, isRunning, whatNeedsMe, type Observed } from './answers';

const web = { name: 'web', owner: 'a', state: 'online', desired: 'online', resources: [] };
const node = { name: 'a', kind: 'member', state: 'up' };
const coverage = { items: 2, protected: 2, openGaps: 0, acceptedGaps: 0 };

/** A healthy single node, with some changes. */
const observed = (cluster: object = {}, overview: object = {}): Observed => ({
  cluster: { store: 'ok', nodes: [node], roles: [web], ...cluster } as unknown as ClusterStatus,
  overview: {
    cluster: { state: 'ok', redundancy: { ok: false, state: 'single-node' } },
    things: { met: 1 },
    alerts: {},
    jobs: {},
    approvals: {},
    coverage,
    ...overview,
  } as unknown as Overview,
  databases: [],
  syncs: [],
});

function verdicts(of: Observed): string[] {
  const answers = [isRunning(of), isProtected(of)];
  return [...answers, whatNeedsMe(of, [], answers)].map(({ verdict }) => verdict);
}

test('a single node can be entirely healthy', () => {
  expect(verdicts(observed())).toEqual(['Yes', 'Yes', 'Nothing']);
});

test.each(['overview', 'cluster', 'databases', 'syncs'])('there is no all-clear without the %s', (part) => {
  const [running, , attention] = verdicts({ ...observed(), [part]: undefined });

  expect([running, attention]).toEqual(['Unknown', 'Unknown']);
});

test.each([
  ['a failed role', { roles: [{ ...web, state: 'failed' }] }, 'No'],
  ['a role that should be online', { roles: [{ ...web, state: 'offline' }] }, 'No'],
  ['a role in a state of a later release', { roles: [{ ...web, state: 'new' }] }, 'No'],
  ['an online role on a lost node', { nodes: [{ ...node, state: 'down' }] }, 'No'],
  ['no quorum', { store: 'no-quorum' }, 'No'],
  ['a stopped cluster', { stopped: true }, 'No'],
  ['an unavailable volume', { clusterVolumes: [{ name: 'v', state: 'unavailable' }] }, 'No'],
  ['a starting role', { roles: [{ ...web, state: 'starting' }] }, 'Partly'],
  ['a lost standby node', { nodes: [node, { ...node, name: 'b', state: 'down' }] }, 'Partly'],
  ['a role stopped on request', { roles: [{ ...web, state: 'offline', desired: 'offline' }] }, 'Yes'],
  ['an absent laptop', { nodes: [node, { name: 'l', kind: 'client', state: 'away' }] }, 'Yes'],
])('is everything running with %s', (_, cluster, verdict) => {
  expect(isRunning(observed(cluster)).verdict).toBe(verdict);
});

test.each([
  ['an open gap', { coverage: { ...coverage, openGaps: 1 } }, 'No'],
  ['a missed RPO', { things: { broken: 1, unknown: 1 } }, 'No'],
  ['an unreachable vault', { things: { unknown: 1, vaultUnreachable: 1 } }, 'No'],
  ['no coverage report', { coverage: null }, 'Unknown'],
  ['an RPO that cannot be judged', { things: { met: 5, unknown: 1 } }, 'Unknown'],
  ['an accepted gap', { coverage: { ...coverage, acceptedGaps: 1 } }, 'Partly'],
  ['lost redundancy', { cluster: { state: 'ok', redundancy: { ok: false, state: 'at-risk' } } }, 'Partly'],
  ['a backup without an RPO', { things: { unknown: 1, withoutRpo: 1 } }, 'Yes'],
])('is everything protected with %s', (_, overview, verdict) => {
  expect(isProtected(observed({}, overview)).verdict).toBe(verdict);
});

test('a problem without an open alert is no all-clear', () => {
  expect(verdicts(observed({ stopped: true }))[2]).toBe('No alert yet');
  expect(verdicts(observed({}, { alerts: { acknowledged: 1 } }))[2]).toBe('Nothing new');
});
