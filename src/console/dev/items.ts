import type { CoverageReport } from '../generated/api';
import type { ItemDetail, PointState, TimelinePoint } from '../src/api/items';
import type { CoverageItem, Thing } from '../src/api/management';
import { ago } from './fixtures';

const day = 86_400;

function coverageOf({ key, displayName, node, policy, overdue, sentence, lastSnapshot }: Thing): CoverageItem {
  const id = key.replace(/^tree:/, 'directory:');
  const [kind = '', name = ''] = id.split(':');
  const remedy = { command: 'holdfast job run home-nightly', job: 'home-nightly', vault: null, needsRoot: false };
  const details = { accepted: null, suspect: null, missingIn: null, isLogJob: false };
  const gap = { kind: 'rpo-missed', reason: sentence, ...remedy, ...details };
  return {
    ...{ id, kind, name, displayName, node: node ?? null, role: null, policies: [policy], policyItems: [key] },
    ...{ jobs: ['home-nightly'], protected: !overdue, unconfirmed: false, gaps: overdue ? [gap] : [], rpoSeconds: day },
    ...{ restorePoint: lastSnapshot ?? null, consistency: 'live', lastVerification: null, copies: [] },
    ...{ offNode: true, offStorage: true, offSite: null, immutable: null },
  };
}

export function coverage(things: Thing[]): CoverageReport {
  const items = things.map(coverageOf);
  const open = items.filter((item) => !item.protected).length;
  const summary = { items: items.length, protected: items.length - open, openGaps: open, acceptedGaps: 0 };
  return { items, summary, warnings: [], notices: [] };
}

/** Thirty daily points. `states` has those that are not sound, by their age in days. */
function points(states: Record<number, PointState>): TimelinePoint[] {
  const idOf = (age: number) => (0x3fa95c21 - age).toString(16);
  return Array.from({ length: 30 }, (_, age) => ({
    id: idOf(age),
    time: ago(age * day + 41_000),
    state: states[age] ?? 'sound',
    reason: states[age] ? `It is ${states[age]}.` : null,
    consistency: 'live',
    database: null,
    previous: idOf(age + 1),
    precedesSuspectChange: age === 2,
    verification: null,
    verificationJob: age === 0 ? 'office-check' : null,
  }));
}

/** Every item has the same timeline, with everything that one can show. */
export function itemDetail(id: string, things: Thing[]): ItemDetail {
  const item = coverage(things).items.find((one) => one.id === id || one.policyItems.includes(id)) ?? null;
  const main = points({ 0: 'suspect', 1: 'suspect', 5: 'incomplete', 15: 'abandoned', 16: 'abandoned', 22: 'damaged' });
  const logs = [
    { from: ago(12 * day), until: ago(8 * day), gap: null },
    { from: ago(8 * day), until: ago(7 * day), gap: 'The segment 000000010000000000000042 is missing.' },
    { from: ago(7 * day), until: ago(600), gap: null },
  ];
  return {
    id: item?.id ?? id,
    displayName: item?.displayName ?? id,
    coverage: item,
    lanes: [
      { vault: 'main', points: main, logs, problem: null },
      { vault: 'offsite', points: points({ 9: 'missing' }).slice(2), logs: [], problem: null },
    ],
    forks: [{ point: ago(17 * day + 41_000), at: ago(15 * day) }],
    older: null,
  };
}
