import type { ButtonProps } from '@mantine/core';
import { touches, type JobInfo } from '../api/jobs';
import { Act } from './Act';
import { DialogButton } from './DialogButton';
import { rerunConfirmation } from './rerun';
import { PruneDialog } from './retention/PruneDialog';

const needs = 'POST /jobs/{job}/run';

/** Runs a job, and asks first if that deletes or overwrites something. */
export function RunNow({ job, ...button }: { job: JobInfo; label?: string } & ButtonProps) {
  const title = job.displayName ?? job.name;
  return job.kind === 'prune' ? (
    <DialogButton
      needs={needs}
      dialog={(onClose) => <PruneDialog job={job.name} title={title} onClose={onClose} />}
      {...button}
    >
      Run now
    </DialogButton>
  ) : (
    <Act needs={needs} params={{ job: job.name }} confirm={rerunConfirmation(job)} touches={touches} {...button}>
      Run now
    </Act>
  );
}
