import { path } from '../../api/client';
import type { DatabaseHealth, DatabaseMember, DatabasePromotion, ReplicatedDatabase } from '../../api/databases';
import type { Need } from '../../api/management';
import { bytes, count } from '../format';
import type { Tone } from '../tone';

export const healthTones: Record<DatabaseHealth, Tone> = {
  healthy: 'ok',
  degraded: 'warn',
  blocked: 'bad',
  unavailable: 'bad',
  stopped: 'calm',
  unknown: 'warn',
};

export function memberTone(member: DatabaseMember): Tone {
  if (member.state === 'down' || member.state === 'failed') return 'bad';
  if (member.state === 'stopped' || member.state === 'unknown') return 'calm';
  if (member.problem || (member.state === 'standby' && !member.isStreaming && !member.isDelaying)) return 'warn';
  return member.state === 'primary' || member.state === 'standby' ? 'ok' : 'busy';
}

export function replicationOf(database: ReplicatedDatabase): string {
  if (database.replication === 'asynchronous') return 'Asynchronous';
  const standbys = count(database.synchronousStandbys, 'standby', 'standbys');
  return `Synchronous, ${standbys}; writes ${database.onStandbyLoss} without one`;
}

export function upgradeOf(upgrade: NonNullable<ReplicatedDatabase['upgrade']>): string {
  const outcomes = {
    checking: 'checking',
    checked: 'the check passed',
    upgrading: 'upgrading',
    done: 'done',
    failed: `not made. ${upgrade.error ?? ''}`,
  };
  return `${upgrade.from} to ${upgrade.to}: ${outcomes[upgrade.phase]}`;
}

/** What limits a member's part in replication; null for an ordinary member. */
export function restrictionOf(member: DatabaseMember): string | null {
  if (member.applyDelay) return `Delayed by ${member.applyDelay}`;
  if (member.neverPromote) return 'Never promoted';
  return member.neverSynchronous ? 'Never synchronous' : null;
}

/** The former primary's last report is only a lower bound, so zero bytes does not mean that nothing was lost. */
export function lossOf(promotion: Pick<DatabasePromotion, 'mayHaveLostCommits' | 'lostBytes'>): string {
  if (!promotion.mayHaveLostCommits) return 'None';
  return promotion.lostBytes > 0 ? `At least ${bytes(promotion.lostBytes)} of WAL` : 'Commits may be lost';
}

/** The overview's tile. */
export function summarize(databases: Pick<ReplicatedDatabase, 'name' | 'health'>[]) {
  const others = databases.filter((one) => one.health !== 'healthy');
  const tones = others.map((one) => healthTones[one.health]);
  return {
    tone: (['bad', 'warn', 'calm'] as const).find((tone) => tones.includes(tone)) ?? ('ok' as Tone),
    value: `${databases.length - others.length} of ${databases.length} healthy`,
    text: others
      .slice(0, 3)
      .map((one) => `${one.name} is ${one.health}`)
      .join('; '),
  };
}

/** Databases without a primary, before their alert opens. The service itself lists degraded and blocked ones. */
export const outages = (databases: ReplicatedDatabase[]): Need[] =>
  databases
    .filter((one) => one.health === 'unavailable')
    .map((one) => ({
      severity: 'critical',
      sentence: `Database ${one.name} is unavailable.`,
      hint: one.problems.join(' '),
      link: path`/databases/${one.name}`,
    }));
