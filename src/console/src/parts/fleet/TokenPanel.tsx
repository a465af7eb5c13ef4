import { Text } from '@mantine/core';
import { touches, type FleetToken } from '../../api/fleet';
import { useGet } from '../../api/hooks';
import { Act } from '../Act';
import { DataTable, type Column } from '../DataTable';
import { Panel } from '../Panel';
import { When } from '../When';

const columns: Column<FleetToken>[] = [
  { title: 'Token', cell: (row) => row.name },
  { title: 'Used', cell: (row) => `${row.used} of ${row.count}`, look: 'tight' },
  { title: 'Expires', cell: (row) => <When at={row.expires} absolute />, look: 'tight' },
  { title: 'Labels', cell: (row) => row.settings.labels?.join(', '), look: 'wide' },
  {
    title: '',
    cell: ({ name }) => (
      <Act
        needs="DELETE /fleet/tokens/{name}"
        params={{ name }}
        touches={touches}
        size="compact-xs"
        label={`Revoke token ${name}`}
        confirm={{
          title: `Revoke token ${name}`,
          verb: 'Revoke',
          children: <Text size="sm">The machines that used it stay enrolled.</Text>,
        }}
      >
        Revoke
      </Act>
    ),
    look: 'tight',
  },
];

export function TokenPanel() {
  const { data, error } = useGet('/fleet/tokens', {}, 5_000);
  if (!error && !data?.tokens.length) return null;
  return (
    <Panel title="Multi-use tokens" flush>
      <DataTable
        label="Multi-use tokens"
        columns={columns}
        rows={data?.tokens ?? []}
        rowKey={(row) => row.name}
        error={error}
      />
    </Panel>
  );
}
