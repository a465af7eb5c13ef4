import { Button, Group, Text } from '@mantine/core';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import type { SyncInfo } from '../api/syncs';
import { State } from '../parts/Badge';
import { DataTable, type Column } from '../parts/DataTable';
import { bytes, count } from '../parts/format';
import { PlusIcon } from '../parts/icons';
import { PageFrame } from '../parts/PageFrame';
import { go, Link } from '../parts/router';
import { SyncActions } from '../parts/sync/SyncActions';
import { backlogOf, direction, lagOf, number, printable, ruleName, stateTones } from '../parts/sync/syncText';

const columns: Column<SyncInfo>[] = [
  {
    title: 'Name',
    sort: (row) => row.name,
    cell: (row) => (
      <>
        <Link to={path`/syncs/${row.name}`}>{row.name}</Link>
        <Text size="xs" c="dimmed">
          {ruleName(row.rule)}: {direction(row)}
        </Text>
      </>
    ),
  },
  {
    title: 'State',
    sort: (row) => row.state,
    cell: (row) => <State of={row.state} tone={stateTones[row.state]} />,
    look: 'tight',
  },
  {
    title: 'Details',
    look: 'wide',
    cell: (row) => (
      <>
        {printable(row.reason)}
        {row.failedPaths > 0 && (
          <Text size="xs" c="var(--bad)">
            {count(row.failedPaths, 'file')} cannot be synced.
          </Text>
        )}
      </>
    ),
  },
  { title: 'Lag', sort: (row) => row.lagSeconds, cell: lagOf, look: 'right' },
  { title: 'Backlog', sort: (row) => row.backlog, cell: backlogOf, look: 'right' },
  { title: 'Bytes saved', cell: (row) => bytes(row.totals.bytesSaved), look: 'right' },
  { title: 'Conflicts', cell: (row) => number(row.totals.conflicts), look: 'right' },
  {
    title: '',
    cell: (row) => (
      <Group gap={6} wrap="nowrap">
        <SyncActions sync={row} size="compact-xs" />
      </Group>
    ),
  },
];

export function Syncs() {
  const can = useCan();
  const { data, error, isPending } = useGet('/syncs', {}, 2_000);
  return (
    <PageFrame
      title="Sync"
      lead="Directories that are kept in step between members, client machines and roles."
      actions={
        can('POST /apply') && (
          <Button leftSection={<PlusIcon size={14} />} onClick={() => go('/new-sync')}>
            New sync
          </Button>
        )
      }
    >
      <div className="panel">
        <DataTable
          label="Syncs"
          columns={columns}
          rows={data?.syncs ?? []}
          rowKey={(row) => row.name}
          find={(row) =>
            `${row.name} ${row.endpoints.map((one) => `${one.name} ${one.node ?? ''} ${one.path}`).join(' ')}`
          }
          choices={[{ name: 'state', label: 'State', of: (row) => row.state }]}
          error={error}
          pending={isPending}
          empty="No syncs yet."
        />
      </div>
    </PageFrame>
  );
}
