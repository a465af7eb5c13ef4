import { Skeleton } from '@mantine/core';
import { useGet } from '../api/hooks';
import { Problem } from '../api/problem';
import { State } from '../parts/Badge';
import { BootResult } from '../parts/BootResult';
import { JobLink, NodeLink } from '../parts/ConsoleLink';
import { Facts } from '../parts/Facts';
import { duration, moment } from '../parts/format';
import { LogView } from '../parts/logs/LogView';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { JobProgress } from '../parts/JobProgress';
import { CancelRun } from '../parts/CancelRun';
import { runFacts } from './Job';
import { termFor } from '../parts/terms';
import { useJobNames } from '../parts/useJobNames';

/** One run. */
export function OperationPage({ id }: { id: string }) {
  const { data, error, errorUpdateCount } = useGet('/operations/{id}', { id }, 2_000);
  const job = useGet(data && !data.ended ? '/jobs/{job}' : null, { job: data?.job ?? '' }, 2_000).data?.job;
  const { titleOf } = useJobNames();
  const trail = [{ to: '/jobs?tab=runs', text: 'Runs' }];
  // A run that was just started reaches the history a moment later.
  const isAwaited = !error || (error instanceof Problem && error.code === 'operation.not-found' && errorUpdateCount < 2);
  if (!data) return <PageFrame title="Run" trail={trail}>{isAwaited ? <Skeleton height={120} /> : <ProblemNote error={error} />}</PageFrame>;
  return (
    <PageFrame title={`${titleOf(data.job)}, ${moment(data.due)}`}
      trail={trail} badge={<State of={data.status} />} lead={data.reason} actions={!data.ended && job?.name === data.job && job.present?.id === data.run && <CancelRun job={job} />}>
      <Panel title="Run">
        {data.state === 'running' && <div style={{ marginBottom: 12 }}><JobProgress job={data.job} /></div>}
        <Facts of={[
          ['Job', <JobLink key="j" name={data.job} />], ['Kind', termFor(data.kind ?? '')], ['Vault', data.vault], ['Policy', data.policy],
          ['Item ID', data.thing], ['Node', <NodeLink key="n" name={data.node} />], ['Duration', duration(data.durationSeconds)],
          ['Attempts', `${data.attempts}, resumed ${data.resumed}, retried ${data.retried}`], ...runFacts(data),
        ]} />
        {data.figures?.booted !== undefined && <BootResult run={id} />}
      </Panel>
      {data.node && <Panel title="Output"><LogView key={id} role={data.job} run={data.run} /></Panel>}
    </PageFrame>
  );
}
