import { Button, Group, Tabs, Text } from '@mantine/core';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { type JobInfo } from '../api/jobs';
import { State } from '../parts/Badge';
import { CancelRun } from '../parts/CancelRun';
import { JobLink, NodeLink } from '../parts/ConsoleLink';
import { DataTable } from '../parts/DataTable';
import { Filters, useFilters } from '../parts/Filters';
import { HistoryNotice } from '../parts/HistoryNotice';
import { statusOf } from '../parts/jobStatus';
import { OperationTable } from '../parts/OperationTable';
import { PageFrame } from '../parts/PageFrame';
import { JobProgress } from '../parts/JobProgress';
import { Link, setQuery, usePlace } from '../parts/router';
import { sorted } from '../parts/rows';
import { RunNow } from '../parts/RunNow';
import { scheduleInWords } from '../parts/schedule';
import { When } from '../parts/When';
import { termFor } from '../parts/terms';

const filters = [
  { name: 'policy', label: 'Policy' },
  { name: 'job', label: 'Job' },
  { name: 'state', label: 'State', choices: ['running', 'completed', 'failed', 'missed', 'skipped', 'paused', 'waiting', 'resuming'] },
  { name: 'node', label: 'Node' },
  { name: 'kind', label: 'Kind', choices: ['backup', 'image', 'database', 'prune', 'check', 'proof', 'restore', 'copy', 'repair', 'command'] },
];

/** What is asked of workers, and what came of it. */
export function Jobs() {
  const can = useCan();
  const runs = can('GET /operations');
  const tab = usePlace().query.get('tab') ?? 'jobs';
  if (!runs) return <PageFrame title="Jobs"><div className="panel"><JobTable /></div></PageFrame>;
  return (
    <PageFrame title="Jobs" actions={can('POST /apply') && <Button component={Link} to="/new-job">New job</Button>}>
      <Tabs value={tab} onChange={value => setQuery({ tab: value })} keepMounted={false}>
        <Tabs.List mb="sm"><Tabs.Tab value="jobs">Jobs</Tabs.Tab><Tabs.Tab value="runs">Runs</Tabs.Tab></Tabs.List>
        <Tabs.Panel value="jobs"><div className="panel"><JobTable /></div></Tabs.Panel>
        <Tabs.Panel value="runs"><Runs /></Tabs.Panel>
      </Tabs>
    </PageFrame>
  );
}

function Runs() {
  const query = useFilters(filters);
  return <><HistoryNotice /><Group mb="sm"><Filters of={filters} /></Group><div className="panel"><OperationTable query={query} /></div></>;
}

/** It begins with the policy, so sorting by it groups the jobs by policy and item. */
const titleOf = (job: JobInfo) => job.displayName ?? job.name;

function detailsOf({ status, last, reason }: JobInfo): string {
  const isWaiting = status === 'scheduled' || status === 'idle';
  return isWaiting && last && last.status !== 'completed' ? `Last run: ${last.reason}` : reason;
}

function JobTable() {
  const { data, error, isPending } = useGet('/jobs', {}, 10_000);
  return (
    <DataTable<JobInfo> label="Jobs" initialRows={50} rows={Array.isArray(data) ? sorted(data, titleOf, false) : []} find={row => `${titleOf(row)} ${row.name} ${row.kind} ${statusOf(row)} ${row.owner ?? ''}`} error={error} pending={isPending} rowKey={row => row.name} empty="No jobs. Create a policy for backups, or a job for anything else."
      choices={[{ name: 'policy', label: 'Policy', of: row => row.policy ?? 'no policy' },
        { name: 'now', label: 'State', of: statusOf }, { name: 'work', label: 'Kind', of: row => row.kind }, { name: 'ended', label: 'Last run', of: row => row.last?.status ?? 'none yet' }]} columns={[
      { title: 'Job', sort: titleOf, look: 'wide', cell: row => (
        <>
          <JobLink name={row.name} />
          <Text size="xs" c="dimmed">{termFor(row.kind)} · {detailsOf(row)}</Text>
          {row.state === 'running' && <JobProgress job={row.name} />}
        </>
      ) },
      { title: 'State', sort: statusOf, cell: row => <State of={statusOf(row)} />, look: 'tight' },
      { title: 'Schedule', cell: row => scheduleInWords(row.schedule, row.zone) },
      { title: 'Next run', sort: row => row.next, cell: row => <When at={row.status === 'paused' ? null : row.next} />, look: 'tight' },
      { title: 'Last run', sort: row => row.last?.ended ?? row.last?.due, cell: row => (row.last ? <span title={row.last.reason}><State of={row.last.status} /><Text size="xs" c="dimmed"><When at={row.last.ended ?? row.last.due} /></Text></span> : '–') },
      { title: 'Node', sort: row => row.owner, cell: row => <NodeLink name={row.owner} />, look: 'narrow' },
      { title: '', cell: row => (
        <Group gap={6} wrap="nowrap">
          {!row.present && <RunNow job={row} size="compact-xs" label={`Run now: ${titleOf(row)}`} />}
          {row.present && <CancelRun job={row} inRow />}
        </Group>
      ) },
    ]} />
  );
}
