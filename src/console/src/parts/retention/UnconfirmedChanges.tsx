import { Stack, Text } from '@mantine/core';
import { touches } from '../../api/policies';
import { useDryRun } from '../../api/useDryRun';
import { JobLink } from '../ConsoleLink';
import { DialogButton } from '../DialogButton';
import { TextDiff } from '../Diff';
import { count } from '../format';
import { Panel } from '../Panel';
import { PreviewDialog } from '../PreviewDialog';
import { AbandonedHistories } from './AbandonedHistories';
import { PolicyNotes } from './PolicyNotes';

const route = 'POST /policies/{name}/confirm';
const mostListed = 10;

/** The jobs that differ from their policy, and that Holdfast does not change by itself. */
export function UnconfirmedChanges({ name, jobs }: { name: string; jobs: string[] }) {
  return (
    <Panel
      title="Changes that wait for confirmation"
      actions={
        <DialogButton needs={route} variant="filled" dialog={(onClose) => <Review name={name} onClose={onClose} />}>
          Review and confirm…
        </DialogButton>
      }
    >
      <Stack gap={4} align="flex-start">
        <Text size="sm">
          {count(jobs.length, 'job differs', 'jobs differ')} from this policy. Nothing changes until you confirm or
          apply the policy.
        </Text>
        {jobs.slice(0, mostListed).map((job) => (
          <JobLink key={job} name={job} />
        ))}
        {jobs.length > mostListed && <Text size="sm">and {jobs.length - mostListed} more</Text>}
      </Stack>
    </Panel>
  );
}

function Review({ name, onClose }: { name: string; onClose: () => void }) {
  const preview = useDryRun(route, { params: { name, dryRun: true } });
  const { data } = preview;
  return (
    <PreviewDialog
      title={`Confirm the changes to the jobs of ${name}`}
      verb="Confirm"
      danger
      input={data?.jobs.length && data.problems.length === 0 ? { params: { name } } : null}
      done={`The jobs of policy ${name} were changed.`}
      {...{ route, preview, touches, onClose }}
    >
      <PolicyNotes of={data} />
      <AbandonedHistories reports={data?.retention} />
      {data?.diff && <TextDiff text={data.diff} label="Changes to the jobs" />}
      {data?.jobs.length === 0 && <Text size="sm">No change waits for confirmation.</Text>}
    </PreviewDialog>
  );
}
