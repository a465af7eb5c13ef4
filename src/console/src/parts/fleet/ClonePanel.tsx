import { Text } from '@mantine/core';
import { touches, type FleetClone } from '../../api/fleet';
import { Act } from '../Act';
import { DataTable } from '../DataTable';
import { Panel } from '../Panel';
import { When } from '../When';

export function ClonePanel({ machine, clones }: { machine: string; clones: FleetClone[] }) {
  if (clones.length === 0) return null;
  return (
    <Panel title="Clones" flush>
      <DataTable<FleetClone>
        label="Clones"
        rows={clones}
        rowKey={(row) => row.id}

        columns={[
          { title: 'ID', cell: (row) => <span className="mono">{row.id}</span>, look: 'tight' },
          { title: 'Reported host name', cell: (row) => <bdi>{row.hostname}</bdi>, look: 'wide' },
          { title: 'Address', cell: (row) => row.address, look: 'tight' },
          { title: 'Seen', cell: (row) => <When at={row.lastSeen} />, look: 'tight' },
          { title: '', cell: (row) => <AcceptButton machine={machine} id={row.id} />, look: 'tight' },
        ]}
      />
    </Panel>
  );
}

function AcceptButton({ machine, id }: { machine: string; id: string }) {
  const title = `Accept clone ${id} as ${machine}`;
  return (
    <Act
      needs="POST /fleet/machines/{name}/clones/{id}/accept"
      params={{ name: machine, id }}
      touches={touches}
      size="compact-xs"
      label={title}
      confirm={{
        title,
        verb: 'Accept',
        danger: true,
        children: (
          <Text size="sm">
            This computer is backed up instead of the present one. A running job and a waiting restore are cancelled.
          </Text>
        ),
      }}
    >
      Accept
    </Act>
  );
}
