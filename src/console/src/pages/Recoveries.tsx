import { Alert, Group, Text } from '@mantine/core';
import { path } from '../api/client';
import { useGet } from '../api/hooks';
import type { Recovery } from '../api/management';
import { NodeLink } from '../parts/ConsoleLink';
import { DataTable, type Column } from '../parts/DataTable';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { kindNames } from '../parts/recoveries';
import { RecoveryActions } from '../parts/RecoveryActions';
import { changesOf, RecoveryActivity, RecoveryLocation, RecoveryState } from '../parts/RecoveryStatus';
import { Link } from '../parts/router';

const columns: Column<Recovery>[] = [
  { title: 'State', cell: (row) => <RecoveryState of={row} />, look: 'tight' },
  {
    title: 'Name',
    look: 'tight',
    sort: (row) => row.name,
    cell: (row) => (
      <>
        <Link to={path`/recoveries/${row.id}`}>{row.name}</Link>
        <Text size="xs" c="dimmed">
          {kindNames[row.kind]}
        </Text>
      </>
    ),
  },
  { title: 'Node', cell: (row) => <NodeLink name={row.node} />, look: 'tight' },
  { title: 'Location', cell: (row) => <RecoveryLocation of={row} /> },
  { title: 'Activity', cell: (row) => <RecoveryActivity of={row} /> },
  { title: 'Changes', cell: changesOf, look: 'right' },
  {
    title: '',
    cell: (row) => (
      <Group gap={6} wrap="nowrap">
        <RecoveryActions recovery={row} size="compact-xs" />
      </Group>
    ),
  },
];

export function Recoveries() {
  const { data, error, isPending } = useGet('/recoveries', {}, 2_000);
  return (
    <PageFrame
      title="Recoveries"
      lead="Mounts, instant restores, iSCSI targets and virtual machines. To create one, choose Start a restore."
    >
      {data?.warnings.map((warning) => (
        <Alert key={warning.message} color="yellow" variant="outline">
          {warning.message}
        </Alert>
      ))}
      <Panel title="Active recoveries" flush>
        <DataTable
          label="Recoveries"
          columns={columns}
          rows={data?.recoveries ?? []}
          rowKey={(row) => `${row.node}/${row.id}`}
          find={(row) => `${row.name} ${row.node} ${row.status?.location ?? ''}`}
          error={error}
          pending={isPending}
          empty="No recoveries."
        />
      </Panel>
    </PageFrame>
  );
}
