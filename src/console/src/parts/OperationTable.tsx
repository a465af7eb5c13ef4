import { usePaged, type Query } from '../api/hooks';
import type { Operation } from '../api/jobs';
import { State } from './Badge';
import { JobLink, NodeLink, OperationLink } from './ConsoleLink';
import { DataTable } from './DataTable';
import { duration, moment } from './format';

/** Runs of jobs, newest first. */
export function OperationTable({ query, pageSize }: { query: Query<'/operations'>; pageSize?: number }) {
  const runs = usePaged('/operations', row => row.id, query, pageSize);
  return (
    <DataTable<Operation> label="Runs" rows={runs.items} error={runs.error} pending={runs.pending} more={runs.more} loadingMore={runs.loadingMore} rowKey={row => row.id} empty="No runs." columns={[
      { title: 'Scheduled', cell: row => <OperationLink id={row.id}>{moment(row.due)}</OperationLink>, look: 'tight' },
      { title: 'Job', cell: row => <JobLink name={row.job} /> },
      { title: 'State', cell: row => <State of={row.status} />, look: 'tight' },
      { title: 'Node', cell: row => <NodeLink name={row.node} />, look: 'tight' },
      { title: 'Duration', cell: row => duration(row.durationSeconds), look: 'right' },
      { title: 'Attempts', cell: row => row.attempts, look: 'right' },
      { title: 'Result', look: 'wide', cell: row => row.reason },
    ]} />
  );
}
