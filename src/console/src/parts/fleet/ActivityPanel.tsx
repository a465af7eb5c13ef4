import { Text } from '@mantine/core';
import { touches, type FleetActivity } from '../../api/fleet';
import { Act } from '../Act';
import { State } from '../Badge';
import { DataTable, type Column } from '../DataTable';
import { Panel } from '../Panel';
import { When } from '../When';

const columns: Column<FleetActivity>[] = [
  { title: 'Machine', cell: (row) => row.machine, look: 'tight' },
  { title: 'Job', cell: (row) => row.job, look: 'tight' },
  { title: 'State', cell: (row) => <State of={row.state} />, look: 'tight' },
  { title: 'Since', cell: (row) => row.since && <When at={row.since} />, look: 'tight' },
  { title: 'Details', cell: (row) => <bdi>{row.details}</bdi>, look: 'wide' },
  { title: '', cell: (row) => row.state !== 'cancelling' && <CancelButton of={row} />, look: 'tight' },
];

export function ActivityPanel({ activities }: { activities: FleetActivity[] }) {
  if (activities.length === 0) return null;
  return (
    <Panel title="Waiting and running" flush>
      <DataTable
        label="Waiting and running"
        columns={columns}
        rows={activities}
        rowKey={(row) => `${row.machine}/${row.job}/${row.state}`}
      />
    </Panel>
  );
}

function CancelButton({ of: { machine, job } }: { of: FleetActivity }) {
  const title = `Cancel ${job} on ${machine}`;
  const effect =
    job === 'restore'
      ? 'This cancels both a waiting and a running restore. Files that were already written remain.'
      : 'The job runs again at its next scheduled time.';
  return (
    <Act
      needs="POST /fleet/machines/{name}/cancel"
      params={{ name: machine }}
      body={{ job }}
      touches={touches}
      size="compact-xs"
      label={title}
      confirm={{ title, verb: 'Stop job', children: <Text size="sm">{effect}</Text> }}
    >
      Cancel
    </Act>
  );
}
