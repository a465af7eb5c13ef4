import { Button, Code, SimpleGrid } from '@mantine/core';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { touches, type JobDetail, type RunInfo } from '../api/jobs';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { CancelRun } from '../parts/CancelRun';
import { NodeLink } from '../parts/ConsoleLink';
import { DataProblems } from '../parts/DataProblems';
import { DataTable } from '../parts/DataTable';
import { Details } from '../parts/Details';
import { Facts } from '../parts/Facts';
import { duration, figure, figureName, moment } from '../parts/format';
import { statusOf } from '../parts/jobStatus';
import { LastOutput } from '../parts/logs/LastOutput';
import { LogView } from '../parts/logs/LogView';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { ProgressBar } from '../parts/ProgressBar';
import { RunNow } from '../parts/RunNow';
import { Link, setQuery, usePlace } from '../parts/router';
import { Calendar } from '../parts/Calendar';
import { scheduleInWords } from '../parts/schedule';
import { useCluster } from '../parts/useCluster';
import { When } from '../parts/When';
import { termFor } from '../parts/terms';

/** One job: what it does now, its ledger, its calendar. */
export function Job({ job: name }: { job: string }) {
  const can = useCan();
  const { data, error } = useGet('/jobs/{job}', { job: name }, 2_000);
  const role = useCluster().data?.roles.find(item => item.name === name);
  const run = usePlace().query.get('run');
  const trail = [{ to: '/jobs', text: 'Jobs' }];
  if (!data) return <PageFrame title={name} trail={trail}><ProblemNote error={error} /></PageFrame>;
  const { job } = data;
  return (
    <PageFrame title={job.displayName ?? name} trail={trail} badge={<State of={statusOf(job)} />} actions={<Actions of={data} />}>
      {role && <DataProblems role={role} />}
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
        <Panel title="Status">
          <Facts of={[
            ['Name', <span key="i" className="mono">{name}</span>],
            ['Policy', job.policy && <Link key="p" to={path`/policies/${job.policy}`}>{job.policy}</Link>],
            ['Kind', termFor(job.kind)], ['State', <span key="s"><State of={statusOf(job)} /> {job.reason}</span>], ['Node', <NodeLink key="n" name={job.owner} />], ['Schedule', scheduleInWords(job.schedule, job.zone)],
            [job.status === 'retrying' ? 'Next attempt' : 'Next run', job.status === 'paused' ? null : <When key="x" at={job.next} />], ['Last run', job.last ? <span key="l"><State of={job.last.status} /> {job.last.reason}</span> : null],
          ]} />
          {data.progress && job.present && <div style={{ marginTop: 12 }}><ProgressBar of={data.progress} label={`Progress of ${name}`} /></div>}
          <LastOutput key={name} job={name} />
        </Panel>
        <Panel title="Configuration"><Code block tabIndex={0} aria-label="Configuration">{data.declaration}</Code></Panel>
      </SimpleGrid>
      <Panel title="Recent runs" flush>
        <DataTable<RunInfo> label="Recent runs" rows={data.runs} rowKey={row => row.id} empty="This job has not run yet." columns={[
          { title: 'Scheduled', cell: row => moment(row.due), look: 'tight' },
          { title: 'State', cell: row => <State of={row.status} />, look: 'tight' },
          { title: 'Node', cell: row => <NodeLink name={row.node} />, look: 'tight' },
          { title: 'Duration', cell: row => duration(row.durationSeconds), look: 'right' },
          { title: 'Attempts', cell: row => `${row.attempts}${row.resumed ? `, resumed ${row.resumed}` : ''}${row.retried ? `, retried ${row.retried}` : ''}`, look: 'right' },
          { title: 'Result', cell: row => row.reason },
          { title: '', cell: row => <Details key={run} label={`Run of ${moment(row.due)}`} facts={runFacts(row)}>{row.node && <LastOutput job={name} run={row.id} />}</Details> },
        ]} />
      </Panel>
      {can('GET /roles/{role}/logs') && (
        <Panel title={run ? `Log of run ${run}` : 'Log'} actions={run && <Button variant="default" onClick={() => setQuery({ run: null })}>Show all runs</Button>}>
          <LogView key={`${name} ${run}`} role={name} run={run} reveal={run !== null} />
        </Panel>
      )}
      {can('GET /jobs/{job}/calendar') && <Calendar job={name} />}
    </PageFrame>
  );
}

export const runFacts = (run: Omit<RunInfo, 'state'>): [string, React.ReactNode][] => [
  ['Scheduled', moment(run.due, true)], ['Started', moment(run.started, true)], ['Ended', moment(run.ended, true)], ['Snapshot', run.snapshot ? <span key="s" className="mono">{run.snapshot}</span> : null],
  ...Object.entries(run.figures ?? {}).map(([key, value]): [string, React.ReactNode] => [figureName(key), figure(key, value)]),
];

function Actions({ of }: { of: JobDetail }) {
  const { job } = of;
  return (
    <>
      {!job.present && <RunNow job={job} variant="filled" />}
      {job.present && <CancelRun job={job} />}
      {statusOf(job) === 'paused'
        ? <Act needs="POST /jobs/{job}/resume" params={{ job: job.name }} touches={touches}>Resume</Act>
        : <Act needs="POST /jobs/{job}/pause" params={{ job: job.name }} body={{ reason: null }} touches={touches}>Pause</Act>}
    </>
  );
}
