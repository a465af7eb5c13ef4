import type { FleetJobStatus, FleetMachine, FleetSummary } from '../../api/fleet';
import { count } from '../format';
import type { Tone } from '../tone';

type Jobs = { jobs: Pick<FleetJobStatus, 'lastBackup' | 'rpoMet'>[] };

export const stateTones: Record<FleetMachine['state'], Tone> = {
  pending: 'warn',
  active: 'ok',
  silent: 'bad',
  revoked: 'calm',
  damaged: 'bad',
};

/** A machine is restored from all of its jobs, so the oldest backup counts. Null while one job has none. */
export function lastBackupOf({ jobs }: Jobs): string | null {
  const times = jobs.flatMap((job) => job.lastBackup ?? []).sort((a, b) => Date.parse(a) - Date.parse(b));
  return times.length === jobs.length ? (times[0] ?? null) : null;
}

export function rpoOf({ jobs }: Jobs): 'no-policy' | 'missed' | 'no-backup' | 'met' | 'not-set' {
  if (jobs.length === 0) return 'no-policy';
  if (jobs.some((job) => job.rpoMet === false)) return 'missed';
  if (jobs.some((job) => !job.lastBackup)) return 'no-backup';
  return jobs.some((job) => job.rpoMet) ? 'met' : 'not-set';
}

export const rpoTones = {
  'no-policy': 'warn',
  missed: 'bad',
  'no-backup': 'warn',
  met: 'ok',
  'not-set': 'calm',
} as const;

export const versionOf = ({ client, version }: FleetMachine) => [client, version].filter(Boolean).join(' ');

/** The overview's tile. */
export function summarizeFleet(fleet: FleetSummary): { tone: Tone; value: string; text: string } {
  if (!fleet.reachable) return { tone: 'bad', value: 'Unknown', text: 'The fleet server does not answer.' };
  if (fleet.machines === 0) return { tone: 'warn', value: 'No machines', text: 'Add the first one.' };
  const others = fleet.machines - fleet.healthy;
  return {
    tone: others > 0 ? 'bad' : 'ok',
    value: `${fleet.healthy} of ${fleet.machines}`,
    text: others > 0 ? `${count(others, 'machine needs', 'machines need')} attention.` : 'All machines are backed up.',
  };
}

/** Each directory from a snapshot's root down to the given one. restic stores C:\ as /C. */
export function ancestorsOf(path: string, isWindows: boolean): { name: string; path: string }[] {
  const names = path.split('/').filter(Boolean);
  return names.map((name, i) => ({
    name: isWindows && i === 0 && /^[a-z]$/i.test(name) ? `${name}:` : name,
    path: `/${names.slice(0, i + 1).join('/')}`,
  }));
}
