import { Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { AlertChannel as Channel, AlertRule as Rule } from '../api/management';
import { Act } from '../parts/Act';
import { ChannelDialog } from '../parts/alerts/ChannelDialog';
import { destinationOf, severityLabels } from '../parts/alerts/channelDraft';
import { RuleDialog } from '../parts/alerts/RuleDialog';
import { State } from '../parts/Badge';
import { DataTable } from '../parts/DataTable';
import { Panel } from '../parts/Panel';

const touches = ['/channels', '/alert-rules', '/overview'];

function DeliveryState({ problem, label }: { problem: string | undefined; label: string }) {
  if (!problem) return <State of="active" />;
  return <><State of="problem" text={label} /><Text size="xs" c="dimmed">{problem}</Text></>;
}

/** When an alert is raised. */
export function Rules() {
  const can = useCan();
  const rules = useList('/alert-rules');
  const [edited, setEdited] = useState<Rule | 'new' | null>(null);
  return (
    <Panel title="Rules" flush actions={can('PUT /alert-rules/{name}') && <Button variant="default" onClick={() => setEdited('new')}>Add rule…</Button>}>
      <DataTable<Rule> label="Rules" rows={rules.items} error={rules.error} pending={rules.pending} rowKey={row => row.name} empty="No alert rules are defined." columns={[
        { title: 'Rule', cell: row => row.name },
        { title: 'Trigger', cell: row => row.trigger ?? '–' },
        { title: 'Severity', cell: row => <State of={row.severity} />, look: 'tight' },
        { title: 'Subjects', cell: row => row.subjects?.join(', ') || 'all' },
        { title: 'Channels', cell: row => row.deliversTo?.join(', ') || 'none' },
        { title: 'State', cell: row => (row.disabled ? <State of="paused" text="Disabled" /> : <DeliveryState problem={row.problem} label="No working channel" />) },
        { title: '', cell: row => (
          <Group gap={6} wrap="nowrap">
            {can('PUT /alert-rules/{name}') && <Button size="compact-xs" variant="default" aria-label={`Edit ${row.name}`} onClick={() => setEdited(row)}>Edit</Button>}
            <Act size="compact-xs" needs="DELETE /alert-rules/{name}" label={`Delete ${row.name}`} params={{ name: row.name }} touches={touches}
              confirm={{ title: `Delete ${row.name}`, verb: 'Delete', typed: row.name, children: <Text size="sm">A custom rule is deleted. A built-in rule is reset to its defaults.</Text> }}>Delete</Act>
          </Group>
        ) },
      ]} />
      {edited && (
        <RuleDialog rule={edited === 'new' ? null : edited} triggers={rules.items.map(rule => rule.trigger)}
          touches={touches} onClose={() => setEdited(null)} />
      )}
    </Panel>
  );
}

/** Who is told, and how. */
export function Channels() {
  const can = useCan();
  const channels = useList('/channels');
  const [edited, setEdited] = useState<Channel | 'new' | null>(null);
  return (
    <Panel title="Channels" flush actions={can('PUT /channels/{name}') && <Button variant="default" onClick={() => setEdited('new')}>Add channel…</Button>}>
      <DataTable<Channel> label="Channels" rows={channels.items} error={channels.error} pending={channels.pending} rowKey={row => row.name} empty="No notifications are sent. Add a channel to receive alerts." columns={[
        { title: 'Channel', cell: row => <>{row.name} {row.isDefault && <State of="default" plain />}</>, look: 'tight' },
        { title: 'Destination', cell: destinationOf },
        { title: 'Receives', cell: row => severityLabels[row.minSeverity ?? 'none'] },
        { title: 'State', cell: row => <DeliveryState problem={row.problem} label="Failing" /> },
        { title: '', cell: row => (
          <Group gap={6} wrap="nowrap">
            <Act size="compact-xs" needs="POST /channels/{name}/test" label={`Send test to ${row.name}`} params={{ name: row.name }} touches={touches}>Send test</Act>
            {can('PUT /channels/{name}') && <Button size="compact-xs" variant="default" aria-label={`Edit ${row.name}`} onClick={() => setEdited(row)}>Edit</Button>}
            <Act size="compact-xs" needs="DELETE /channels/{name}" label={`Delete ${row.name}`} params={{ name: row.name }} touches={touches}
              confirm={{ title: `Delete ${row.name}`, verb: 'Delete', typed: row.name, children: <Text size="sm">This channel stops receiving alerts. Its queued notifications are discarded.</Text> }}>Delete</Act>
          </Group>
        ) },
      ]} />
      {edited && <ChannelDialog channel={edited === 'new' ? null : edited}
        takenNames={channels.items.map(row => row.name)} touches={touches} onClose={() => setEdited(null)} />}
    </Panel>
  );
}
