import { Button, Text } from '@mantine/core';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { Policy } from '../api/management';
import { BackUpNow } from '../parts/BackUpNow';
import { DataTable } from '../parts/DataTable';
import { duration, some } from '../parts/format';
import { PlusIcon } from '../parts/icons';
import { PageFrame } from '../parts/PageFrame';
import { PolicyBadge, PolicyReason, usePolicyStatus } from '../parts/PolicyStatus';
import { go, Link } from '../parts/router';
import { scheduleInWords } from '../parts/schedule';

/** What is protected, where to, when, and for how long. */
export function Policies() {
  const can = useCan();
  const policies = useList('/policies');
  const statusOf = usePolicyStatus();
  return (
    <PageFrame title="Policies" actions={can('PUT /policies/{name}') && <Button leftSection={<PlusIcon size={14} />} onClick={() => go('/new-policy')}>New policy</Button>}>
      <div className="panel">
        <DataTable<Policy> label="Policies" rows={policies.items} find={row => `${row.name} ${row.description ?? ''}`} error={policies.error} pending={policies.pending} rowKey={row => row.name} empty="No policies yet." columns={[
          { title: 'Policy', sort: row => row.name, cell: row => <><Link to={`/policies/${encodeURIComponent(row.name)}`}>{row.name}</Link>{row.description && <Text size="xs" c="dimmed">{row.description}</Text>}<PolicyReason of={statusOf(row.name)} size="xs" /></> },
          { title: 'Status', cell: row => <PolicyBadge of={statusOf(row.name)} />, look: 'tight' },
          { title: 'Items', cell: row => some([...(row.things ?? []).map(thing => thing.name), ...(row.fleet ?? []).map(item => `fleet ${item.machines ?? `label ${item.label}`}`)]) },
          { title: 'Vaults', cell: row => (row.vaults ?? []).join(', ') },
          { title: 'Schedule', cell: row => scheduleInWords(row.schedule.when, row.schedule.zone) },
          { title: 'RPO', sort: row => row.rpoSeconds, cell: row => duration(row.rpoSeconds), look: 'right' },
          { title: 'RTO', cell: row => duration(row.rtoSeconds), look: 'right' },
          { title: '', cell: row => <BackUpNow policy={row} size="compact-xs" />, look: 'tight' },
        ]} />
      </div>
    </PageFrame>
  );
}
