import { Button } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import type { ReplicatedDatabase } from '../api/databases';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { State } from '../parts/Badge';
import { NodeLink } from '../parts/ConsoleLink';
import { CreateDatabaseDialog } from '../parts/database/CreateDatabaseDialog';
import { healthTones } from '../parts/database/databaseText';
import { DataTable, type Column } from '../parts/DataTable';
import { bytes, words } from '../parts/format';
import { PlusIcon } from '../parts/icons';
import { PageFrame } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';
import { Link } from '../parts/router';

const streaming = (row: ReplicatedDatabase) => row.members.filter((member) => member.isStreaming);
const lagOf = (row: ReplicatedDatabase) =>
  streaming(row).length === 0 ? null : Math.max(...streaming(row).map((member) => member.lagBytes ?? 0));

const columns: Column<ReplicatedDatabase>[] = [
  { title: 'Name', sort: (row) => row.name, cell: (row) => <Link to={path`/databases/${row.name}`}>{row.name}</Link> },
  {
    title: 'Health',
    sort: (row) => row.health,
    cell: (row) => <State of={row.health} tone={healthTones[row.health]} />,
    look: 'tight',
  },
  { title: 'Primary', cell: (row) => <NodeLink name={row.primary} />, look: 'tight' },
  { title: 'Replication', cell: (row) => words(row.replication), look: 'tight' },
  {
    title: 'Standbys streaming',
    cell: (row) => `${streaming(row).length} of ${row.members.length - 1}`,
    look: 'right',
  },
  { title: 'Largest lag', cell: (row) => bytes(lagOf(row)), look: 'right' },
  { title: 'Problems', cell: (row) => row.problems.join(' ') || '–', look: 'wide' },
];

export function Databases() {
  const can = useCan();
  const [creating, setCreating] = useState(false);
  const { data, error, isPending } = useGet('/replicated-databases', {}, 2_000);
  return (
    <PageFrame
      title="Databases"
      lead="Replicated PostgreSQL databases with automatic failover."
      actions={
        can('POST /replicated-databases') && (
          <Button leftSection={<PlusIcon size={14} />} onClick={() => setCreating(true)}>
            New database
          </Button>
        )
      }
    >
      <ProblemNote error={data?.databases.length ? error : null} />
      <div className="panel">
        <DataTable
          label="Databases"
          columns={columns}
          rows={data?.databases ?? []}
          rowKey={(row) => row.name}
          find={(row) => `${row.name} ${row.members.map((member) => member.node).join(' ')}`}
          choices={[{ name: 'health', label: 'Health', of: (row) => row.health }]}
          error={error}
          pending={isPending}
          empty="No replicated databases yet."
        />
      </div>
      {creating && <CreateDatabaseDialog onClose={() => setCreating(false)} />}
    </PageFrame>
  );
}
