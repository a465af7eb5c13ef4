import { Text } from '@mantine/core';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { VaultCapacity } from '../api/reports';
import { State } from './Badge';
import { DataTable } from './DataTable';
import { bytes, words } from './format';
import { Panel } from './Panel';
import { Link } from './router';
import { sorted } from './rows';
import { When } from './When';

const warningDays = 30;

/** The capacity of one vault, or of all with the first to fill on top. */
export function Capacity({ vault }: { vault?: string }) {
  const { items, error } = useList(useCan()('GET /vault-capacity') ? '/vault-capacity' : null, {}, 5_000);
  const rows = items.filter(({ name }) => !vault || name === vault);
  if (rows.length === 0 && !error) return null;
  return (
    <Panel title="Capacity" flush>
      <DataTable<VaultCapacity>
        label="Vault capacity"
        rows={sorted(rows, (row) => row.daysUntilFull ?? Number.MAX_SAFE_INTEGER, false)}
        initialRows={5}
        error={error}
        rowKey={(row) => row.name}
        columns={[
          { title: 'Vault', when: !vault, cell: (row) => <Link to={path`/vaults/${row.name}`}>{row.name}</Link> },
          { title: 'Size', cell: (row) => bytes(row.sizeBytes), look: 'tight' },
          { title: 'Free space', cell: (row) => bytes(row.freeBytes), look: 'tight' },
          { title: 'Time until full', cell: (row) => <Forecast {...row} /> },
          { title: 'Measured', cell: (row) => <When at={row.measured} />, look: 'tight' },
        ]}
      />
    </Panel>
  );
}

function Forecast({ daysUntilFull: days, forecast, note }: VaultCapacity) {
  if (days !== null && days < warningDays)
    return <State of="filling" tone={days === 0 ? 'bad' : 'warn'} text={words(forecast)} />;
  return note ? (
    <Text size="sm" c="dimmed">
      {note}
    </Text>
  ) : (
    words(forecast)
  );
}
