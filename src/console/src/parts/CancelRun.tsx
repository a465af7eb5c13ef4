import { Text } from '@mantine/core';
import { touches, type JobInfo } from '../api/jobs';
import { Act } from './Act';

export function CancelRun({ job, inRow = false }: { job: JobInfo; inRow?: boolean }) {
  const title = `Cancel the run of ${job.name}`;
  const remains =
    job.kind === 'restore'
      ? 'Files that were already restored stay in the target. The log names any file that is left incomplete.'
      : job.kind === 'recover'
        ? 'The recovery stays unfinished. A write to a volume continues, and stopped roles stay offline. Resume it or give it up under Disaster recovery.'
        : 'What it has already written is not undone.';
  return (
    <Act
      {...(inRow && { size: 'compact-xs', label: title })}
      needs="POST /jobs/{job}/cancel"
      params={{ job: job.name }}
      touches={touches}
      confirm={{
        title: `${title}?`,
        verb: 'Cancel run',
        danger: true,
        children: <Text size="sm">The run ends as cancelled and is not retried. {remains}</Text>,
      }}
    >
      {inRow ? 'Cancel' : 'Cancel run'}
    </Act>
  );
}
