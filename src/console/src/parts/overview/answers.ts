import { diskTones } from '../../api/disks';
import { path } from '../../api/client';
import { isJob, type ClusterStatus } from '../../api/cluster';
import type { ReplicatedDatabase } from '../../api/databases';
import type { Need, Overview } from '../../api/management';
import type { SyncInfo } from '../../api/syncs';
import { summarize as summarizeDatabases } from '../database/databaseText';
import { summarizeFleet } from '../fleet/fleetText';
import { count, some, words } from '../format';
import { summarizeJobs } from '../jobStatus';
import { sorted } from '../rows';
import { stateTones as syncTones } from '../sync/syncText';
import { toneOf, type Tone } from '../tone';

/** One line of evidence. A calm one is a plain fact, and does not affect the answer. */
export interface Check {
  title: string;
  tone: Tone | 'unknown';
  value: string;
  text?: string;
  to: string;
}

export interface Answer {
  tone: Check['tone'];
  verdict: string;
  checks: Check[];
}

/** What the service reported. A part is undefined while it is loading, has failed or may be out of date. */
export interface Observed {
  overview?: Overview;
  cluster?: ClusterStatus;
  databases?: Pick<ReplicatedDatabase, 'name' | 'health'>[];
  syncs?: Pick<SyncInfo, 'name' | 'state'>[];
}

interface Member {
  name: string;
  state: string;
  tone: Tone;
}

const verdicts = { bad: 'No', unknown: 'Unknown', warn: 'Partly', ok: 'Yes' };
const volumeTones = {
  online: 'ok',
  degraded: 'warn',
  maintenance: 'warn',
  unavailable: 'bad',
  stopped: 'calm',
} as const;

const worst = (parts: Pick<Check, 'tone'>[]) =>
  (['bad', 'unknown', 'warn'] as const).find((tone) => parts.some((part) => part.tone === tone)) ?? 'ok';

const unknown = (title: string, to: string, text?: string): Check => ({
  title,
  to,
  text,
  tone: 'unknown',
  value: 'Unknown',
});

function answer(candidates: (Check | null)[]): Answer {
  const checks = candidates.filter((check) => check !== null);
  return { tone: worst(checks), verdict: verdicts[worst(checks)], checks };
}

/** Counts the healthy members and names the others, problems first. Null if there are none. */
function tally(title: string, to: string, healthy: string, members: Member[]): Check | null {
  if (members.length === 0) return null;
  const others = (['bad', 'warn', 'calm'] as const).flatMap((tone) => members.filter((one) => one.tone === tone));
  return {
    title,
    to,
    tone: worst(members),
    value: `${members.length - others.length} of ${members.length} ${healthy}`,
    text: some(
      others.map(({ name, state }) => `${name}: ${state}`),
      2,
    ),
  };
}

export function isRunning({ overview, cluster, databases, syncs }: Observed): Answer {
  return answer([
    ...(cluster ? clusterChecks(cluster) : [unknown('Roles', '/roles'), unknown('Nodes', '/nodes')]),
    databases ? databaseCheck(databases) : unknown('Databases', '/databases'),
    syncs
      ? tally(
          'Sync',
          '/syncs',
          'working',
          syncs.map((sync) => ({ ...sync, tone: syncTones[sync.state] })),
        )
      : unknown('Sync', '/syncs'),
    overview ? { title: 'Jobs', to: '/jobs', ...summarizeJobs(overview.jobs) } : unknown('Jobs', '/jobs'),
  ]);
}

function clusterChecks(cluster: ClusterStatus): (Check | null)[] {
  const outage = { title: 'Cluster', to: '/cluster', tone: 'bad' } as const;
  // Without quorum, a node reports the last states that it saw.
  if (cluster.store === 'no-quorum') return [{ ...outage, value: 'No quorum' }, unknown('Roles', '/roles')];
  const nodes = cluster.nodes.filter(({ kind }) => kind !== 'client');
  const volumes = cluster.clusterVolumes ?? [];
  return [
    cluster.stopped ? { ...outage, value: 'Stopped' } : null,
    roleCheck(cluster),
    tally(
      'Nodes',
      '/nodes',
      'up',
      nodes.map((node) => ({ ...node, tone: node.state === 'up' ? 'ok' : 'warn' })),
    ),
    tally(
      'Replicated disks',
      '/disks',
      'healthy',
      (cluster.replicatedDisks ?? []).map(({ name, health }) => ({ name, state: health, tone: diskTones[health] })),
    ),
    tally(
      'Shared volumes',
      '/shared-volumes',
      'online',
      volumes.map((one) => ({ ...one, tone: volumeTones[one.state] })),
    ),
  ];
}

function roleCheck({ roles, nodes }: ClusterStatus): Check | null {
  const down = new Set(nodes.filter(({ state }) => state === 'down').map(({ name }) => name));
  const members = roles
    .filter((role) => !isJob(role))
    .map(({ name, state, desired, owner, resources }): Member => {
      // A role keeps its last reported state until it is reassigned.
      if (owner && down.has(owner)) return { name, state: 'its node is down', tone: 'bad' };
      if (state === 'online' && resources.some((one) => one.state === 'offline' && one.type !== 'job'))
        return { name, state: 'partly offline', tone: 'warn' };
      if (state === 'online') return { name, state, tone: 'ok' };
      if (state === 'offline' && desired === 'offline') return { name, state: 'stopped on request', tone: 'calm' };
      return { name, state, tone: toneOf(state) === 'busy' ? 'warn' : 'bad' };
    });
  const [first, second] = members.filter(({ tone }) => tone === 'bad');
  return tally('Roles', first && !second ? path`/roles/${first.name}` : '/roles?sort=state', 'online', members);
}

const databaseCheck = (databases: NonNullable<Observed['databases']>): Check | null =>
  databases.length === 0 ? null : { title: 'Databases', to: '/databases', ...summarizeDatabases(databases) };

export function isProtected({ overview }: Observed): Answer {
  if (!overview) return answer([unknown('Coverage', '/items'), unknown('Failover', '/cluster')]);
  return answer([
    coverageCheck(overview),
    rpoCheck(overview),
    overview.fleet ? { title: 'Fleet', to: '/fleet', ...summarizeFleet(overview.fleet) } : null,
    failoverCheck(overview),
  ]);
}

function coverageCheck({ coverage }: Overview): Check {
  if (!coverage) return unknown('Coverage', '/items', 'It has not been evaluated yet.');
  const { items, openGaps, acceptedGaps } = coverage;
  return {
    title: 'Coverage',
    to: '/items',
    tone: openGaps > 0 ? 'bad' : acceptedGaps > 0 ? 'warn' : 'ok',
    value: `${coverage.protected} of ${items} protected`,
    text: [openGaps && count(openGaps, 'open gap'), acceptedGaps && count(acceptedGaps, 'accepted gap')]
      .filter(Boolean)
      .join(', '),
  };
}

function rpoCheck({ things }: Overview): Check | null {
  const { met = 0, broken = 0, vaultUnreachable = 0, withoutRpo = 0 } = things;
  const unsure = (things.unknown ?? 0) - withoutRpo;
  const total = met + broken + unsure;
  if (total + withoutRpo === 0) return null;
  const counts = {
    overdue: broken,
    'with an unreachable vault': vaultUnreachable,
    unknown: unsure,
    'without an RPO': withoutRpo,
  };
  return {
    title: 'RPO',
    to: '/items',
    tone: broken + vaultUnreachable > 0 ? 'bad' : unsure > 0 ? 'unknown' : met > 0 ? 'ok' : 'calm',
    value: total > 0 ? `${met} of ${total} met` : 'Not set',
    text: Object.entries(counts)
      .flatMap(([what, many]) => (many > 0 ? `${count(many, 'item')} ${what}` : []))
      .join(', '),
  };
}

function failoverCheck({ cluster: { state, redundancy } }: Overview): Check {
  const check = { title: 'Failover', to: '/cluster', text: redundancy.sentence };
  if (redundancy.state === 'single-node') return { ...check, tone: 'calm', value: 'Single node' };
  if (state === 'no-quorum') return { ...check, tone: 'bad', value: 'Unavailable', text: 'The cluster has no quorum.' };
  return redundancy.ok ? { ...check, tone: 'ok', value: 'Ready' } : { ...check, tone: 'warn', value: 'At risk' };
}

export const urgentFirst = (needs: Need[]): Need[] =>
  sorted(needs, ({ severity }) => ['critical', 'warning', 'info'].indexOf(severity), false);

/** An alert opens only after a delay, so an empty list is no all-clear while another answer is No or Unknown. */
export function whatNeedsMe({ overview }: Observed, needs: Need[], others: Answer[]): Answer {
  if (!overview) return answer([unknown('Alerts', '/alerts')]);
  const { open = 0, critical = 0, acknowledged = 0 } = overview.alerts;
  const { forMe = 0 } = overview.approvals;
  const checks: Check[] = [
    {
      title: 'Alerts',
      to: '/alerts',
      tone: critical > 0 ? 'bad' : open + acknowledged > 0 ? 'warn' : 'ok',
      value: `${open} open`,
      text: open + acknowledged > 0 ? `${critical} critical, ${acknowledged} acknowledged` : undefined,
    },
  ];
  if (forMe > 0) checks.push({ title: 'Approvals', to: '/approvals', tone: 'warn', value: `${forMe} waiting` });
  if (needs[0]) {
    const { severity, sentence: text, link } = needs[0];
    const tone = severity === 'critical' ? 'bad' : 'warn';
    checks.unshift({ title: 'Most urgent', to: link ?? '/alerts', tone, value: words(severity), text });
    return { tone, verdict: count(needs.length, 'issue'), checks };
  }
  if (worst(others) === 'unknown') return { tone: 'unknown', verdict: 'Unknown', checks };
  if (worst(checks) !== 'ok') return { tone: 'warn', verdict: 'Nothing new', checks };
  if (worst(others) === 'bad') return { tone: 'warn', verdict: 'No alert yet', checks };
  return { tone: 'ok', verdict: 'Nothing', checks };
}
