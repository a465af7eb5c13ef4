import type { ClusterStatus, Decision, NodeSettings, RoleSummary } from '../src/api/cluster';
import type { JobInfo, Operation, RunInfo } from '../src/api/jobs';
import type { AlertRow, AuditRow, EventRow, MachineDetail, Overview, SnapshotRow, Thing } from '../src/api/management';
import type { Policy } from '../src/api/management';

// A small office: three members, a witness' worth of roles, some trouble. Used by dev/mock.ts and by tests.

const start = Date.now();
export const ago = (seconds: number) => new Date(start - seconds * 1000).toISOString();
const GiB = 1024 ** 3;

const role = (name: string, owner: string | null, types: Record<string, string>, more: Partial<RoleSummary> = {}): RoleSummary => ({
  name, owner, epoch: '4.2', phase: owner ? 'assigned' : 'failed', state: owner ? 'online' : 'failed', reason: owner ? 'all probes pass' : 'The budget of 3 failovers in 1 h is spent.', desired: 'online', blocked: false, maintenance: null, instances: null, health: null, members: null, migration: null,
  because: `${owner ?? 'Nobody'} is the first of its preferred owners that is up.`, resources: Object.entries(types).map(([resource, type]) => ({ name: resource, type, state: owner ? 'online' : 'failed', reason: owner ? 'online' : 'exit code 1' })), ...more,
});

const healthy = { quarantine: null, problems: null, description: null, powerTrouble: null };
export const cluster: ClusterStatus = {
  name: 'office', id: 'c1f2', profile: 'lan', revision: 4711, answeredBy: 'a', store: 'ok', lease: null, sharedVolumes: null, clusterVolumes: null, predecessors: null, syncs: [], stopped: false, singleNode: false, maintenance: null,
  replicatedDisks: null,
  nodes: [
    { ...healthy, name: 'a', kind: 'member', voter: true, storeLeader: false, address: '10.0.0.11', state: 'up', intent: 'active', incarnation: 7, leaseAgeMs: 120, roles: ['management', 'orders'] },
    { ...healthy, name: 'b', kind: 'member', voter: true, storeLeader: true, address: '10.0.0.12', state: 'up', intent: 'active', incarnation: 3, leaseAgeMs: 40, roles: ['web', 'home-nightly'] },
    { ...healthy, name: 'c', kind: 'member', voter: true, storeLeader: false, address: '10.0.0.13', state: 'up', intent: 'paused', incarnation: 5, leaseAgeMs: 80, roles: [], problems: ['has 4 % of /var free'] },
  ],
  roles: [
    role('management', 'a', { service: 'management' }),
    role('orders', 'a', { data: 'disk', address: 'ip-address', database: 'process' }),
    role('web', 'b', { address: 'ip-address', nginx: 'service' }),
    role('reports', null, { worker: 'process' }),
    role('home-nightly', 'b', { job: 'job' }),
  ],
  warnings: ['Role reports failed: The budget of 3 failovers in 1 h is spent. Mend the cause, then \'holdfast role start reports\'.'],
};

export const nodeSettings: Partial<NodeSettings> = { description: 'Rack 4', jobs: 2, bandwidth: 10 * 2 ** 20 };

export const history: Decision[] = [
  { epoch: '4.2', phase: 'assigned', owner: 'a', kind: 'plannedMove', at: ago(7200), because: { rule: 'move', sentence: 'user alice asked for it.', evidence: [] } },
  { epoch: '4.1', phase: 'assigned', owner: 'b', kind: 'nodeLost', at: ago(90000), because: { rule: 'node-down', sentence: 'The lease of a ended 1.2 s ago.', evidence: ['lease of a: revision 4200'] } },
  { epoch: '4.0', phase: 'assigned', owner: 'a', kind: 'firstStart', at: ago(900000), because: { rule: 'assign', sentence: 'It was declared.', evidence: [] } },
];

export const overview: Overview = {
  fleet: null,
  coverage: { items: 6, protected: 5, openGaps: 1, acceptedGaps: 0 },
  cluster: { name: 'office', state: 'ok', redundancy: { ok: false, state: 'at-risk', sentence: 'reports runs nowhere; every other role has a second place.' } },
  service: { node: 'a', epoch: '4.2', since: ago(7200), movedFrom: 'b', outageSeconds: 1.1 },
  database: { state: 'ok', reason: '', kind: 'postgresql', redundant: true, complete: true },
  things: { met: 5, broken: 1, unknown: 1 },
  alerts: { open: 2, critical: 1 },
  jobs: { running: 1, failed24h: 1, retrying: 1, blocked: 1, incomplete: 1, paused: 1 },
  needs: [
    { severity: 'critical', sentence: 'Role reports failed 3 times within an hour and is left alone.', hint: 'Mend the cause, then start it.', link: '/roles/reports' },
    { severity: 'warning', sentence: 'The last backup of /srv/data on c is 31 h old; its policy allows 24 h.',
      hint: 'Run home-nightly now, or see why it was missed.', link: '/items?state=broken' },
  ],
  approvals: { waiting: 1, forMe: 1 },
};

const run = (seconds: number, state: RunInfo['state'], more: Partial<RunInfo> = {}): RunInfo => ({
  id: ago(seconds), due: ago(seconds), state, status: state === 'waiting' ? 'retrying' : state, durationSeconds: state === 'completed' || state === 'failed' ? 238 : null, reason: state === 'failed' ? 'The vault does not answer: connection refused.' : 'done', node: 'b', attempts: 1, resumed: 0, retried: 0,
  started: ago(seconds - 2), ended: state === 'running' ? null : ago(seconds - 240), snapshot: state === 'completed' ? '3fa95c21' : null, figures: { readBytes: 12 * GiB, addedBytes: 0.4 * GiB, files: 48213 }, ...more,
});

const idle = { next: null, present: null, removeAt: null, rerunOverwrites: null };
export const jobs: JobInfo[] = [
  { ...idle, name: 'home-nightly', kind: 'backup', schedule: '0 2 * * *', state: 'running', status: 'running', reason: 'at work on b', owner: 'b', next: new Date(start + 36000e3).toISOString(), last: run(86400, 'completed'), present: run(130, 'running') },
  { ...idle, name: 'office-check', kind: 'check', schedule: 'every 6h', state: 'waiting', status: 'scheduled', reason: 'the next run is due at 18:00', owner: 'a', next: new Date(start + 7200e3).toISOString(), last: run(14400, 'failed') },
  { ...idle, name: 'office-prune', kind: 'prune', schedule: '0 5 * * 0', state: 'paused', status: 'paused', reason: 'user alice: vault moves', owner: 'a', last: run(500000, 'completed') },
  { ...idle, name: 'offsite-copy', kind: 'copy', schedule: 'every 6h', state: 'waiting', status: 'retrying', reason: 'connection refused; retrying at 16:10', owner: 'a', next: ago(-120), last: run(21600, 'completed'), present: run(300, 'waiting') },
  { ...idle, name: 'laptop-home', kind: 'backup', schedule: 'every 1h', state: 'waiting', status: 'blocked', reason: 'waiting to start: machine d is offline', owner: null, last: run(9000, 'completed', { status: 'incomplete' }) },
  { ...idle, name: 'wiki-nightly', kind: 'backup', schedule: '0 2 * * *', state: 'waiting', status: 'scheduled', reason: 'the next run is due at 02:00', owner: 'b', next: ago(-36000), last: run(50000, 'completed') },
];

export const progress = { done: 7.4 * GiB, total: 12 * GiB, bytesPerSecond: 88e6, secondsLeft: 55, path: '/home/alice/pictures/2026' };

const unscoped = { vault: null, policy: null, thing: null };
export const operations: Operation[] = [
  { ...unscoped, ...run(130, 'running'), id: 'home-nightly:9', run: '9', job: 'home-nightly', kind: 'backup', policy: 'homes', thing: '/home on b' },
  { ...unscoped, ...run(14400, 'failed'), id: 'office-check:8', run: '8', job: 'office-check', kind: 'check', figures: {} },
  { ...unscoped, ...run(86400, 'completed'), id: 'home-nightly:7', run: '7', job: 'home-nightly', kind: 'backup', policy: 'homes', thing: '/home on b' },
];

const plain = { role: null, resource: null, epoch: null, because: null };
export const events: EventRow[] = [
  { ...plain, id: 3, at: ago(60), node: 'b', kind: 'job.started', role: 'home-nightly', message: 'Run of 16:00 started on b.' },
  { ...plain, id: 2, at: ago(7200), node: 'a', kind: 'role.online', role: 'orders', epoch: '4.2', message: 'Role orders is online on a after 0.9 s.', because: 'user alice asked for it.' },
  { ...plain, id: 1, at: ago(90000), node: 'b', kind: 'node.lost', message: 'The lease of a ended.' },
];

export const audit: AuditRow[] = [
  { id: 2, at: ago(7200), node: 'a', who: 'alice', from: '10.0.0.50', what: 'POST /v1/roles/orders/move', outcome: 'ok' },
  { id: 1, at: ago(8000), node: 'a', who: 'bob', from: '10.0.0.51', what: 'POST /v1/nodes/a/evict', outcome: '403 access.forbidden' },
];

const unhandled = { because: null, acknowledgedBy: null, comment: null, closed: null };
export const alerts: AlertRow[] = [
  { ...unhandled, id: 'al-1', rule: 'role-failed', severity: 'critical', subject: 'reports', sentence: 'Role reports failed and is left alone.', because: '3 failovers within 1 h', hint: 'Mend the cause, then start it.', opened: ago(3600), last: ago(1800), count: 3, state: 'open', flapping: false },
  { ...unhandled, id: 'al-2', rule: 'rpo-broken', severity: 'warning', subject: '/srv/data on c', sentence: 'Its last backup is 31 h old; its policy allows 24 h.', hint: 'Run the job now.', opened: ago(25200), last: ago(600), count: 1, state: 'open', flapping: true },
];

export const policy: Policy = {
  name: 'homes', things: [{ kind: 'tree', name: '/home', node: 'b' }, { kind: 'tree', name: '/srv/data', node: 'c' }],
  vaults: ['main'], schedule: { when: '0 2 * * *' }, rpoSeconds: 86400,
  retention: { keep: { daily: '7', weekly: '5' }, delay: '7d' },
};

export const things: Thing[] = [
  { name: '/home on b', kind: 'tree', node: 'b', policy: 'homes', key: 'tree:/home@b', state: 'met', overdue: false,
    rtoState: 'met', proofState: 'met', rpoSeconds: 86400, ageSeconds: 41000, worst30dSeconds: 88000,
    predictedSeconds: 90000, rtoSeconds: 340, lastSnapshot: ago(41000), lastProof: ago(200000),
    sentence: 'Backed up 11 h ago.' },
  { name: '/srv/data on c', kind: 'tree', node: 'c', policy: 'homes', key: 'tree:/srv/data@c', state: 'broken',
    overdue: true,
    rtoState: 'unknown', proofState: 'unknown', rpoSeconds: 86400, ageSeconds: 111600, worst30dSeconds: 111600,
    sentence: 'The last backup is 31 h old; 24 h are allowed.', hint: 'Run home-nightly now.' },
  { name: 'orders', kind: 'database', node: 'a', policy: 'databases', key: 'database:orders', state: 'unknown',
    overdue: false,
    rtoState: 'unknown', proofState: 'unknown', rpoSeconds: 900, sentence: 'It was never backed up.' },
];

export const snapshots: SnapshotRow[] = [
  { id: '3fa95c21', vault: 'main', status: 'ok', vaultUnreachable: false, name: '/home on b', type: 'incremental', consistency: 'live', safetyCopy: false, lacksData: false, suspect: false, machine: false, databaseBackup: null, volumes: [], deltaBytes: 0.4 * GiB, usedBytes: 12 * GiB, sharedVolumes: [], proof: { state: 'passed', at: ago(40000), bootRun: null }, taken: ago(41000), host: 'b', node: 'b', operation: null, thing: null, paths: ['/home'], tags: ['home-nightly'] },
  { id: '11bc0a77', vault: 'main', status: 'ok', vaultUnreachable: false, name: 'volume data', type: 'full', consistency: 'crash', safetyCopy: false, lacksData: false, suspect: false, machine: false, databaseBackup: null, volumes: [], deltaBytes: 40 * GiB, usedBytes: 40 * GiB, sharedVolumes: ['data'], proof: null, taken: ago(127000), host: 'a', node: 'a', operation: null, thing: null, paths: ['/srv/data'], tags: [] },
];

export const machine: MachineDetail = {
  name: 'a', kind: 'member', state: 'up', address: '10.0.0.11', problem: null, inventoryAt: ago(120),
  volumes: [
    { device: '/dev/sda2', guid: '7d6a9c1e-0000-4000-8000-000000000001', label: 'root', fileSystem: 'ext4', mounts: [{ path: '/', root: '/', readOnly: false }], bootable: true, encrypted: false, protected: true, compressed: false, totalBytes: 64 * GiB, usedBytes: 21 * GiB, freeBytes: 43 * GiB, disks: [{ name: 'sda', id: 'wwn-0x5000c500', offsetBytes: 1048576, partition: 2 }] },
    { device: '/dev/sdb1', guid: '9a1c', label: 'scratch', fileSystem: 'btrfs', mounts: [{ path: '/srv/scratch', root: '/', readOnly: false }], bootable: false, encrypted: true, protected: false, compressed: true, totalBytes: 512 * GiB, usedBytes: 500 * GiB, freeBytes: 12 * GiB, disks: [] },
  ],
  sharedVolumes: [
    { facts: { id: 'sv-1', name: 'data', cluster: 'office', fileSystemGuid: '77aa', status: 'attachedHere', owner: 'a', lastOnline: ago(20), lastAttached: ago(7200), backupState: 'ok', lastBackupHere: ago(127000), lastBackup: ago(127000) }, device: '/dev/sdc1', disk: { name: 'sdc', id: 'wwn-0x6000', offsetBytes: 1048576, partition: 1 }, backedUpHere: true },
    { facts: { id: 'sv-2', name: 'media', cluster: 'office', fileSystemGuid: '78aa', status: 'onlineElsewhere', owner: 'b', lastOnline: ago(30), fault: null }, device: null, disk: null },
  ],
};
