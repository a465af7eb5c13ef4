import { Group, NativeSelect, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useChange, useList } from '../../api/hooks';
import { touches, type ReportScheduleInput, type ReportScheduleStatus } from '../../api/reports';
import { ConfirmDialog } from '../ConfirmDialog';
import { ProblemNote } from '../ProblemNote';
import { Link } from '../router';
import { told } from '../told';
import { browserZone } from '../timeZone';

const weekdays = ['Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'];
const frequencies = [
  { value: '', label: 'Daily' },
  ...weekdays.map((day) => ({ value: day.toLowerCase(), label: `Weekly on ${day}` })),
];

const newSchedule = (): ReportScheduleInput => ({
  channel: '',
  at: '07:00',
  zone: browserZone(),
  revision: 'none',
});

export function ScheduleDialog({ present, onClose }: { present: ReportScheduleStatus | null; onClose: () => void }) {
  const [name, setName] = useState(present?.name ?? 'summary');
  const [draft, setDraft] = useState<ReportScheduleInput>(present?.schedule ?? newSchedule);
  const edit = (changes: Partial<ReportScheduleInput>) => setDraft({ ...draft, ...changes });
  const { items, error, pending } = useList('/channels');
  const channels = items.flatMap((one) =>
    one.mail ? [{ value: one.name, label: `${one.name} (${one.mail.to.join(', ')})` }] : [],
  );
  const channel = (channels.find((one) => one.value === draft.channel) ?? channels[0])?.value ?? draft.channel;
  const change = useChange('PUT /report-schedules/{name}', touches);
  const save = async () => {
    const body = { ...draft, channel, period: draft.day ? 'weekly' : 'daily' };
    told(await change.mutateAsync({ params: { name }, body }), 'Saved.');
  };
  return (
    <ConfirmDialog
      title={present ? `Edit ${name}` : 'Add a report schedule'}
      verb="Save"
      onConfirm={save}
      onClose={onClose}
    >
      <ProblemNote error={error} />
      {!present && (
        <TextInput label="Name" required value={name} onChange={(event) => setName(event.currentTarget.value)} />
      )}
      <NativeSelect
        label="Email channel"
        required
        data={channels}
        value={channel}
        onChange={(event) => edit({ channel: event.currentTarget.value })}
      />
      {!pending && !error && channels.length === 0 && (
        <Text size="sm">
          <Link to="/alerts?tab=channels">Add an email channel first.</Link>
        </Text>
      )}
      <NativeSelect
        label="Frequency"
        data={frequencies}
        value={draft.day ?? ''}
        onChange={(event) => edit({ day: event.currentTarget.value || null })}
      />
      <Group grow>
        <TextInput
          label="Time of day"
          type="time"
          required
          value={draft.at}
          onChange={(event) => edit({ at: event.currentTarget.value })}
        />
        <TextInput
          label="Time zone"
          required
          value={draft.zone}
          onChange={(event) => edit({ zone: event.currentTarget.value })}
        />
      </Group>
    </ConfirmDialog>
  );
}
