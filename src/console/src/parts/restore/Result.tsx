import { Button, Group, Text } from '@mantine/core';
import { path } from '../../api/client';
import { useGet } from '../../api/hooks';
import { Problem } from '../../api/problem';
import { State } from '../Badge';
import { CancelRun } from '../CancelRun';
import { hasDraft, newRoleDraft } from '../drafts';
import { CommandText } from '../fleet/CommandText';
import { RunTable } from '../fleet/RunTable';
import { LastOutput } from '../logs/LastOutput';
import { ProblemNote } from '../ProblemNote';
import { ProgressBar } from '../ProgressBar';
import { go, Link, setQuery } from '../router';
import type { Plan } from './plan';
import { Step, Waiting } from './Step';

/** By run. A command to copy must not come from the address, where a link could supply it. */
export const startedPlans = new Map<string, Plan>();

const again = (
  <Button variant="default" onClick={() => setQuery({ run: null, after: null })}>
    Restore more from this point
  </Button>
);

export function RunResult({ id }: { id: string }) {
  const { data: run, error, errorUpdateCount } = useGet('/operations/{id}', { id }, 2_000);
  const isActive = run !== undefined && !run.ended;
  const detail = useGet(isActive ? '/jobs/{job}' : null, { job: run?.job ?? '' }, 2_000).data;
  // A run that was just started reaches the history a moment later.
  const isAwaited =
    !error || (error instanceof Problem && error.code === 'operation.not-found' && errorUpdateCount < 5);
  const plan = startedPlans.get(id);
  return (
    <Step title="Result" current chosen={run && <State of={run.status} />}>
      {!isAwaited && <ProblemNote error={error} />}
      {!run && isAwaited && <Waiting>Starting…</Waiting>}
      {!run?.ended && plan && <Text size="sm">{plan.summary} It continues if you leave this page.</Text>}
      {isActive && detail?.progress && <ProgressBar of={detail.progress} label="Progress of the restore" />}
      <Text size="sm" role="status">
        {run?.reason}
      </Text>
      {run?.state === 'failed' && <LastOutput job={run.job} run={run.run} />}
      {run?.state === 'completed' && plan?.command && (
        <>
          <Text size="sm">To start the database from a shell, run this on {run.node}:</Text>
          <CommandText text={plan.command} />
        </>
      )}
      <Group gap="sm">
        {isActive && detail && detail.job.present?.id === run.run && <CancelRun job={detail.job} />}
        {run?.state === 'completed' && hasDraft(newRoleDraft(id)) && (
          <Button onClick={() => go(path`/new-role?draft=${id}`)}>Start as a role…</Button>
        )}
        {run?.ended && again}
        <Link to={path`/operations/${id}`}>Details of the run</Link>
      </Group>
    </Step>
  );
}

export function FleetResult({ machine, after }: { machine: string; after: number }) {
  const { data, error } = useGet('/fleet/machines/{name}', { name: machine }, 2_000);
  const runs = data?.runs.filter(({ job, started }) => job === 'restore' && Date.parse(started) > after) ?? [];
  return (
    <Step title="Result" current>
      <ProblemNote error={error} />
      {runs.length > 0 ? (
        <RunTable machine={machine} runs={runs} />
      ) : (
        <Waiting>{`Waiting for the next poll of ${machine}. You can leave this page.`}</Waiting>
      )}
      <Group gap="sm">
        {again}
        <Link to={path`/fleet/${machine}`}>All runs of {machine}</Link>
      </Group>
    </Step>
  );
}
