import type { Confirmation } from './ConfirmDialog';

interface Job {
  name: string;
  kind: string;
  rerunOverwrites?: string | null;
}

/** Until an upgrade from record format 1 is finished, a restore is a command job with a generated name. */
const isCommandRestore = (job: Job) => job.kind === 'command' && /^restore-[0-9a-f]{10}$/.test(job.name);

/** A restore or export that overwrites its target needs a confirmation to run again. */
export function rerunConfirmation(job: Job): Confirmation | undefined {
  const target = job.rerunOverwrites ?? (isCommandRestore(job) ? 'its target' : undefined);
  if (target === undefined) return undefined;
  return {
    title: `Run ${job.name} again?`,
    children: `This overwrites changes that were made in ${target} since the last run.`,
    verb: 'Overwrite',
    typed: job.name,
    danger: true,
  };
}
