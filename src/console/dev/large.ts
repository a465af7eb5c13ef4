import type { ClusterStatus, NodeStatus, RoleSummary } from '../src/api/cluster';
import type { JobInfo, Scheduler } from '../src/api/jobs';
import type { AlertRow, Need } from '../src/api/management';
import { ago, cluster as small, jobs as few, things as items } from './fixtures';

// A cluster of 60 members and 140 client machines, with 2,000 roles and 1,000 jobs: HOLDFAST_MOCK=large npm run dev.

const sites = ['berlin', 'hamburg', 'vienna', 'zurich'];
const services = ['web', 'shop', 'mail', 'db', 'cache', 'queue', 'search', 'files', 'auth', 'billing'];
const pick = <T>(from: T[], i: number) => from[i % from.length] as T;
const number = (i: number, digits: number) => String(i).padStart(digits, '0');

const names = Array.from({ length: 200 }, (_, i) => `${pick(sites, i)}-${i < 60 ? 'srv' : 'pc'}-${number(i, 3)}`);
const member = (i: number) => pick(names.slice(0, 60), i);

const role = (i: number): RoleSummary => {
  const failed = i % 211 === 0;
  const state = failed ? 'failed' : i % 97 === 0 ? 'starting' : 'online';
  const name = `${pick(services, i)}-${number(i, 4)}`;
  const reason = failed ? `${name} failed 4 times on ${member(i)}; 3 in 1 hour are allowed. At last, main exited with 1.` : state === 'online' ? 'every resource is online' : 'starting main';
  return { ...(small.roles[1] as RoleSummary), name, owner: failed ? null : member(i), phase: failed ? 'failed' : 'assigned', state, reason, because: `${member(i)} starts ${name}, which had no owner.`, resources: [{ name: 'main', type: 'process', state, reason }] };
};
const jobName = (i: number) => `nightly-${pick(sites, i)}-${number(i, 4)}`;
const jobRole = (i: number): RoleSummary => ({ ...role(1), name: jobName(i), owner: member(i * 7), resources: [{ name: 'job', type: 'job', state: 'online', reason: 'running, and its probes pass' }] });

const roles = [...Array.from({ length: 2000 }, (_, i) => role(i)), ...Array.from({ length: 1000 }, (_, i) => jobRole(i))];
const nodes = names.map((name, i): NodeStatus => ({
  ...(small.nodes[0] as NodeStatus), name, kind: i < 60 ? 'member' : 'client', voter: i < 5, storeLeader: i === 1, address: `10.1.${i >> 7}.${(i & 127) + 1}`, state: i === 31 ? 'down' : i >= 60 && i % 5 === 0 ? 'away' : 'up',
  intent: i === 17 ? 'draining' : 'active', leaseAgeMs: (i * 37) % 900, roles: roles.filter(item => item.owner === name).map(item => item.name), problems: i === 44 ? ['has 3 % of /var free'] : null,
}));

export const cluster: ClusterStatus = { ...small, name: 'everywhere', nodes, roles, warnings: roles.filter(item => item.state === 'failed').map(item => `Role ${item.name} failed: ${item.reason}`) };

export const jobs: JobInfo[] = Array.from({ length: 1000 }, (_, i) => ({ ...pick(few, i % 40 === 0 ? 0 : i % 23 === 0 ? 2 : i % 31 === 0 ? 1 : i % 97 === 0 ? 3 : i % 29 === 0 ? 4 : 5), name: jobName(i), owner: member(i * 7) }));

export const schedulers: Scheduler[] = nodes.slice(0, 60).map((node, i) => ({ node: node.name, state: i === 9 ? 'stopped' : 'running', reason: i === 9 ? 'new disk' : null, jobs: jobs.filter(job => job.owner === node.name) }) as Scheduler);

export const things = names.flatMap((node, i) => ['/etc', '/home'].map(name => (
  { ...pick(items, i % 29 === 7 ? 1 : 0), name, node, key: `tree:${name}@${node}` })));

export const needs: Need[] = roles.filter(item => item.state === 'failed').concat(roles.slice(5, 40)).map(item => ({ severity: 'critical', sentence: `Role ${item.name} failed and is not running.`, hint: `See 'holdfast role explain ${item.name}'.`, link: '/alerts' }));

export const alerts: AlertRow[] = roles.slice(0, 300).map((item, i) => ({ id: `al-${i}`, rule: 'role-failed', severity: i % 3 ? 'warning' : 'critical', subject: `role:${item.name}`, sentence: `Role ${item.name} failed and is not running.`, because: item.reason, hint: 'Mend the cause, then start it.', opened: ago(i * 60), last: ago(i * 30), count: 1 + (i % 4), state: 'open', acknowledgedBy: null, comment: null, closed: null, flapping: i % 50 === 0 }));
