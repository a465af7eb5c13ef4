import type { RetentionReport, UnmanagedHistory } from '../../api/policies';
import { count, duration, moment, some } from '../format';

export const isLoss = ({ restorePoints, logSnapshots }: RetentionReport) => restorePoints + logSnapshots > 0;

/** A headline and its details for what expires in one vault. */
export function describeExpiry(report: RetentionReport): { title: string; details: string[] } {
  const { vault, restorePoints, logSnapshots, alreadyDue, oldestKept, undoSeconds } = report;
  const points = restorePoints === 0 ? 'No restore point' : count(restorePoints, 'restore point');
  return {
    title: `${points} will expire in vault ${vault}`,
    details: [
      !!oldestKept && `The oldest restore point that stays is from ${moment(oldestKept, true)}.`,
      logSnapshots > 0 && `${count(logSnapshots, 'log snapshot')} will expire.`,
      alreadyDue > 0 && `${count(alreadyDue, 'other restore point is', 'other restore points are')} due already.`,
      isLoss(report) && undoSeconds === 0 && 'There is no undo period.',
      isLoss(report) && !!undoSeconds && `The undo period is ${duration(undoSeconds)}.`,
    ].filter((text) => text !== false),
  };
}

/** Names the data of a history. The host of a job's snapshot is the job's name, so its node says more. */
export function subjectOf({ kind, host, node, paths, fromJob }: UnmanagedHistory): string {
  if (kind === 'database') return `Database ${host}`;
  if (kind === 'log') return `Log of database ${host}`;
  return `${some(paths, 2)} on ${(fromJob && node) || host}`;
}

export function makerOf({ kind, owner, fromJob }: UnmanagedHistory): string {
  if (kind === 'safety-copy') return 'a recovery';
  return owner?.replace('/', ' ') ?? (fromJob ? 'a job' : 'a command');
}

/** No retention rule counts a log or a safety copy. */
export const isAdoptable = ({ kind }: UnmanagedHistory) => kind === 'files' || kind === 'database';
