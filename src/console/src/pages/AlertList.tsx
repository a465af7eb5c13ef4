import { Button, Group, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { usePaged } from '../api/hooks';
import type { AlertRow } from '../api/management';
import { State } from '../parts/Badge';
import { DataTable } from '../parts/DataTable';
import { Details } from '../parts/Details';
import { Filters, useFilters } from '../parts/Filters';
import { moment } from '../parts/format';
import { ActionControl } from '../parts/Hint';
import { LastOutputOf } from '../parts/logs/LastOutput';
import { When } from '../parts/When';
import { AcknowledgeDialog } from './AcknowledgeDialog';
import { MuteDialog } from './Mutes';

const filters = [{ name: 'state', label: 'State', choices: ['open', 'acknowledged', 'closed'], otherwise: 'not closed' }];
const search = {
  find: (row: AlertRow) => `${row.subject} ${row.sentence}`,
  choices: [{ name: 'level', label: 'Severity', of: (row: AlertRow) => row.severity }, { name: 'by', label: 'Rule', of: (row: AlertRow) => row.rule }],
};

/** Alerts, newest first. */
export function AlertList() {
  const can = useCan();
  const query = useFilters(filters);
  const alerts = usePaged('/alerts', row => row.id, query);
  const [acknowledging, setAcknowledging] = useState<AlertRow | null>(null);
  const [muting, setMuting] = useState<string | null>(null);
  return (
    <Stack gap="sm">
      <Filters of={filters} />
      <div className="panel">
        <DataTable<AlertRow> label="Alerts" rows={alerts.items} error={alerts.error} pending={alerts.pending} {...(query.state === 'closed' ? { more: alerts.more, loadingMore: alerts.loadingMore } : search)} rowKey={row => row.id} empty={query.state ? `No ${query.state} alerts.` : 'No active alerts.'} columns={[
          { title: 'Severity', cell: row => <State of={row.severity} />, look: 'tight' },
          { title: 'Message', look: 'wide', cell: row => <>{row.sentence}<Text size="xs" c="dimmed">
            {row.hint} <ActionControl action={{ verb: 'show', subject: row.subject }} /></Text></> },
          { title: 'State', look: 'tight', cell: row => (
            <Group gap={4}>
              <State of={row.outcome ?? row.state} tone={row.state === 'open' ? 'warn' : 'calm'} />
              {row.flapping && <State of="flapping" tone="warn" plain />}
            </Group>
          ) },
          { title: 'Since', cell: row => <When at={row.opened} />, look: 'tight' },
          { title: 'Count', cell: row => row.count, look: 'right' },
          { title: '', cell: row => (
            <Group gap={6} wrap="nowrap">
              {row.state === 'open' && can('POST /alerts/{id}/acknowledge') && <Button size="compact-xs" variant="default" aria-label={`Acknowledge ${row.subject}`} onClick={() => setAcknowledging(row)}>Acknowledge</Button>}
              {row.state !== 'closed' && can('POST /mutes') && <Button size="compact-xs" variant="default" aria-label={`Mute ${row.subject}`} onClick={() => setMuting(row.subject)}>Mute</Button>}
              <Details label={`Alert about ${row.subject}`} facts={[
                ['Message', row.sentence], ['Reason', row.because], ['Recommended action', row.hint], ['Rule', row.rule], ['Opened', moment(row.opened, true)], ['Last seen', moment(row.last, true)], ['Count', row.count],
                ['Subject', row.subject],
                ['Acknowledged by', row.acknowledgedBy], ['Comment', row.comment], ['ID', row.id], ['Closed', moment(row.closed, true)],
                ['Outcome', row.outcome],
              ]}>{row.state !== 'closed' && <LastOutputOf subject={row.subject} />}</Details>
            </Group>
          ) },
        ]} />
      </div>
      {acknowledging && <AcknowledgeDialog alert={acknowledging} onClose={() => setAcknowledging(null)} />}
      {muting !== null && <MuteDialog subject={muting} onClose={() => setMuting(null)} />}
    </Stack>
  );
}
