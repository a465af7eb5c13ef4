import type { UnfinishedRecovery } from '../../../generated/api';

/** A recovery that was killed or cancelled has recorded no error. */
export function recoveryState({ running, error }: Pick<UnfinishedRecovery, 'running' | 'error'>) {
  if (running) return 'Running';
  return error ? 'Failed' : 'Interrupted';
}
