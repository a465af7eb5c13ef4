import { useList } from '../api/hooks';
import type { MachineRow } from '../api/management';
import { State } from '../parts/Badge';
import { DataTable } from '../parts/DataTable';
import { AddMachine } from '../parts/deploy/AddMachine';
import { PageFrame } from '../parts/PageFrame';
import { Link } from '../parts/router';

/** Members and clients, with the shared volumes attached to each. */
export function Machines() {
  const machines = useList('/machines');
  return (
    <PageFrame title="Machines" lead="Cluster members and backup clients." actions={<AddMachine />}>
      <div className="panel">
        <DataTable<MachineRow> label="Machines" rows={machines.items} error={machines.error} pending={machines.pending} find={row => `${row.name} ${row.kind} ${row.state} ${row.address ?? ''}`} rowKey={row => row.name}
          choices={[{ name: 'state', label: 'State', of: row => row.state }, { name: 'kind', label: 'Kind', of: row => row.kind }]} columns={[
          { title: 'Machine', sort: row => row.name, cell: row => <Link to={`/machines/${encodeURIComponent(row.name)}`}>{row.name}</Link> },
          { title: 'Kind', cell: row => row.kind, look: 'tight' },
          { title: 'State', sort: row => row.state, cell: row => <State of={row.state} />, look: 'tight' },
          { title: 'Address', cell: row => <span className="mono">{row.address}</span> },
          { title: 'Shared volumes attached', cell: row => row.sharedVolumes?.join(', ') || '–' },
        ]} />
      </div>
    </PageFrame>
  );
}
