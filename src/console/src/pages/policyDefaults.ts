import type { Policy, Vault } from '../api/management';
import { duration } from '../parts/format';
import { undoPeriodOf } from '../parts/retention/defaultRetention';
import { describeSchedule } from '../parts/schedule';
import { browserZone } from '../parts/timeZone';
import { changed, emptyPolicy } from './policyDraft';

type Place = Pick<Vault, 'name' | 'location' | 'node'>;

const names: Record<number, string> = { 1: 'hourly', 24: 'daily', 168: 'weekly', 744: 'monthly' };
const rpoMarginHours = 2;
const recoveryWindow = '14d';

export const hasDatabase = ({ things }: Policy) => things?.some(({ kind }) => kind === 'database') ?? false;

/** A directory is on one machine, so every job that opens it must run there. */
const nodeOf = (policy: Policy, vaults: Place[]) =>
  vaults.find(({ name, location, node }) => node && location.startsWith('/') && policy.vaults?.includes(name))?.node;

/**
 * A new policy, with the choices that are obvious. The account is written out: only the agent's can read every
 * directory and write to a vault that the cluster created.
 */
export function suggestedPolicy(name: string, account: string | undefined, vaults: Place[]): Policy {
  const blank = changed({ ...emptyPolicy, name, user: account }, ['schedule', 'zone'], browserZone());
  return withDefaults(blank, { ...blank, vaults: vaults.length === 1 ? vaults.map(({ name }) => name) : [] }, vaults);
}

function defaultsOf(policy: Policy, vaults: Place[]): Record<string, unknown> {
  const { hours } = describeSchedule(policy.schedule.when ?? '');
  const node = nodeOf(policy, vaults);
  return {
    rpoSeconds: hours && Math.round((hours + Math.min(hours, rpoMarginHours)) * 3600),
    'retention.keep.hourly': hours && hours < 24 ? '24' : undefined,
    'retention.keep.within': hasDatabase(policy) ? recoveryWindow : undefined,
    'schedule.required': node ? [node] : undefined,
  };
}

/** Lets the options of a new policy follow its items, schedule and vaults, unless the user has changed them. */
export function withDefaults(before: Policy, after: Policy, vaults: Place[]): Policy {
  const old = defaultsOf(before, vaults);
  let policy = after;
  for (const [field, value] of Object.entries(defaultsOf(after, vaults))) {
    const path = field.split('.');
    const present = path.reduce<unknown>((inner, key) => (inner as Record<string, unknown> | undefined)?.[key], after);
    if (JSON.stringify(present) === JSON.stringify(old[field])) policy = changed(policy, path, value);
  }
  const node = nodeOf(after, vaults);
  if (!node || node === nodeOf(before, vaults)) return policy;
  return {
    ...policy,
    things: policy.things?.map((item) => (item.kind === 'tree' && !item.node && !item.with ? { ...item, node } : item)),
  };
}

const nameOf = ({ schedule }: Policy) => names[describeSchedule(schedule.when ?? '').hours ?? 0] ?? 'backups';

/** The first policy is named after its schedule, unless the user has named it. */
export const withDefaultName = (before: Policy, after: Policy): Policy =>
  after.name === nameOf(before) ? { ...after, name: nameOf(after) } : after;

/** What the options that are out of sight will do. */
export function optionsInWords({ name, retention, rpoSeconds }: Policy): string {
  const { within, ...rules } = retention?.keep ?? {};
  const counted = Object.entries(rules).map(([rule, amount]) => `${amount} ${rule}`);
  const kept = [
    within && `all backups of the last ${within}`,
    counted.length > 0 && `${counted.join(', ')} backups`,
  ].filter(Boolean);
  const period = undoPeriodOf(retention);
  const undo = period ? ` after an undo period of ${period}` : '';
  const keeps = kept.length > 0 ? `${kept.join(' and ')}, and deletes the others${undo}` : 'all backups';
  const alert = rpoSeconds ? ` It alerts when the newest is older than ${duration(rpoSeconds)}.` : '';
  return `${name ? `Policy ${name}` : 'The policy'} keeps ${keeps}.${alert}`;
}
