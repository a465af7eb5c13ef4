import { Group, Select, Text } from '@mantine/core';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { Scheduler } from '../api/jobs';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { Calendar } from '../parts/Calendar';
import { JobLink, NodeLink } from '../parts/ConsoleLink';
import { DataTable } from '../parts/DataTable';
import { PageFrame } from '../parts/PageFrame';
import { Link, setQuery, usePlace } from '../parts/router';
import { useJobNames } from '../parts/useJobNames';

const mostNamed = 3;

/** The schedulers of the nodes, with their jobs; and what is due when. */
export function Schedules() {
  const can = useCan();
  const schedulers = useList('/schedulers');
  const { titleOf } = useJobNames();
  const jobs = [...new Set(schedulers.items.flatMap(item => item.jobs.map(job => job.name)))]
    .map(value => ({ value, label: titleOf(value) })).sort((a, b) => a.label.localeCompare(b.label));
  const chosen = usePlace().query.get('job') ?? jobs[0]?.value ?? null;
  const stopped = (row: Scheduler) => row.state === 'stopped';
  return (
    <PageFrame title="Schedules" lead="Each node schedules a share of the jobs. If a node fails, the others take over its jobs.">
      <div className="panel">
        <DataTable<Scheduler> label="Schedulers" rows={schedulers.items} error={schedulers.error} pending={schedulers.pending} rowKey={row => row.node ?? ''} find={row => `${row.node ?? ''} ${row.state}`} choices={[{ name: 'state', label: 'Scheduler', of: row => row.state }]} empty="No schedulers." columns={[
          { title: 'Node', sort: row => row.node, cell: row => (row.node ? <NodeLink name={row.node} /> : 'Unassigned'), look: 'tight' },
          { title: 'Scheduler', cell: row => <State of={row.state === 'running' || stopped(row) ? row.state : 'none'} text={row.state === 'running' || stopped(row) ? undefined : 'None'} tone={row.state === 'running' ? 'ok' : stopped(row) ? 'warn' : 'calm'} />, look: 'tight' },
          { title: 'Jobs', sort: row => row.jobs.length, cell: row => <>{row.jobs.slice(0, mostNamed).map((job, i) => <span key={job.name}>{i > 0 && '; '}<JobLink name={job.name} /></span>)}{row.jobs.length > mostNamed && <> and <Link to={row.node ? `/jobs?q=${encodeURIComponent(row.node)}` : '/jobs'}>{row.jobs.length - mostNamed} more</Link></>}</> },
          { title: 'Reason', cell: row => row.reason ?? (row.state === 'running' || stopped(row) ? '' : row.state) },
          { title: '', cell: row => row.node && (
            <Group gap={6} wrap="nowrap">
              {stopped(row)
                ? <Act size="compact-xs" needs="POST /schedulers/{node}/start" label={`Start the scheduler of ${row.node}`} params={{ node: row.node }} touches={['/schedulers']}>Start</Act>
                : <Act size="compact-xs" needs="POST /schedulers/{node}/stop" label={`Stop the scheduler of ${row.node}`} params={{ node: row.node }} body={{ reason: null }} touches={['/schedulers']}
                  confirm={{ title: `Stop the scheduler of ${row.node}?`, verb: 'Stop', danger: true, children: <Text size="sm">This node starts no new runs. Jobs that can run elsewhere move to other nodes.</Text> }}>Stop</Act>}
            </Group>
          ) },
        ]} />
      </div>
      {can('GET /jobs/{job}/calendar') && jobs.length > 0 && (
        <>
          <Select label="Job" data={jobs} value={chosen} onChange={value => setQuery({ job: value })} maw={480} searchable limit={100} />
          {chosen && <Calendar key={chosen} job={chosen} />}
        </>
      )}
    </PageFrame>
  );
}
