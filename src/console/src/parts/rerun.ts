import type { Confirmation } from './ConfirmDialog';

/** A restore job overwrites its target on every run, so running it again needs a confirmation. */
export function rerunConfirmation(job: string): Confirmation | undefined {
  if (!/^restore-[0-9a-f]{10}$/.test(job)) return undefined;
  return {
    title: `Run ${job} again?`,
    children: 'This repeats the restore. It can overwrite changes that were made in its target since the last run.',
    verb: 'Restore again',
    typed: job,
    danger: true,
  };
}
