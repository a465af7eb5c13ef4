import { Button, Group } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import { useList } from '../../api/hooks';
import { touches, type ReportScheduleStatus } from '../../api/reports';
import { Act } from '../Act';
import { DataTable } from '../DataTable';
import { words } from '../format';
import { Panel } from '../Panel';
import { When } from '../When';
import { ScheduleDialog } from './ScheduleDialog';

export function ReportSchedules() {
  const mayEdit = useCan()('PUT /report-schedules/{name}');
  const { items, error, pending } = useList('/report-schedules', undefined, 15_000);
  const [editing, setEditing] = useState<ReportScheduleStatus | 'new' | null>(null);
  const actions = (row: ReportScheduleStatus) => {
    const common = { size: 'compact-xs', params: { name: row.name }, touches };
    return (
      <Group gap="xs" wrap="nowrap">
        <Act {...common} needs="POST /report-schedules/{name}/send" label={`Send now: ${row.name}`}>
          Send now
        </Act>
        {mayEdit && (
          <Button size="compact-xs" variant="default" aria-label={`Edit ${row.name}`} onClick={() => setEditing(row)}>
            Edit…
          </Button>
        )}
        <Act
          {...common}
          needs="DELETE /report-schedules/{name}"
          label={`Delete ${row.name}`}
          confirm={{ title: `Delete report schedule ${row.name}`, verb: 'Delete', danger: true }}
        >
          Delete…
        </Act>
      </Group>
    );
  };
  return (
    <Panel
      title="Email schedules"
      flush
      actions={
        mayEdit && (
          <Button variant="default" onClick={() => setEditing('new')}>
            Add schedule…
          </Button>
        )
      }
    >
      <DataTable
        label="Email schedules"
        rows={items}
        error={error}
        pending={pending}
        rowKey={(row) => row.name}
        empty="No report is sent by email."
        columns={[
          { title: 'Name', cell: (row) => row.name },
          {
            title: 'Schedule',
            cell: ({ schedule }) => `${words(schedule.day ?? schedule.period)} at ${schedule.at} ${schedule.zone}`,
          },
          { title: 'Channel', cell: (row) => row.schedule.channel },
          { title: 'Last sent', cell: (row) => <When at={row.lastSent} />, look: 'tight' },
          { title: 'Next', cell: (row) => <When at={row.next} />, look: 'tight' },
          { title: 'Problem', cell: (row) => row.problem ?? '–', look: 'wide', when: items.some((row) => row.problem) },
          { title: '', cell: actions, look: 'tight' },
        ]}
      />
      {editing && <ScheduleDialog present={editing === 'new' ? null : editing} onClose={() => setEditing(null)} />}
    </Panel>
  );
}
