import { Button, Group, MultiSelect, NumberInput, Select, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useCell } from '../api/cell';
import type { Level } from '../api/cluster';
import { areas, useCan } from '../api/features';
import { useChange, type useList } from '../api/hooks';
import type { ApiToken } from '../api/management';
import { session } from '../api/session';
import { Act } from '../parts/Act';
import { ConfirmDialog } from '../parts/ConfirmDialog';
import { DataTable } from '../parts/DataTable';
import { Panel } from '../parts/Panel';
import { ShownOnce } from '../parts/ShownOnce';
import { TakeOverToken } from '../parts/signIn/TakeOverToken';
import { When } from '../parts/When';
import { levels } from './People';

/** Tokens for programs. A token's text is shown once. */
export function Tokens({ of }: { of: ReturnType<typeof useList<'/tokens'>> }) {
  const can = useCan();
  const [adding, setAdding] = useState(false);
  const [made, setMade] = useState<string | null>(null);
  return (
    <Panel title="API tokens" flush actions={can('POST /tokens') && <Button variant="default" onClick={() => setAdding(true)}>New token…</Button>}>
      {made && <ShownOnce text={made} onClose={() => setMade(null)} />}
      <DataTable<ApiToken> label="API tokens" rows={of.items} error={of.error} pending={of.pending} rowKey={row => row.id} empty="No API tokens." columns={[
        { title: 'Token', cell: row => row.name },
        { title: 'Access level', cell: row => row.level, look: 'tight' },
        { title: 'Areas', cell: row => (row.areas?.length ? row.areas.join(', ') : 'all'), look: 'tight' },
        { title: 'Expires', cell: row => <When at={row.expires} absolute />, look: 'tight' },
        { title: 'Last used', cell: row => <When at={row.lastUsed} />, look: 'tight' },
        { title: 'Owner', cell: row => row.by ?? '–', look: 'tight' },
        { title: '', cell: row => <TakeOverToken token={row} /> },
        { title: '', cell: row => <Act size="compact-xs" needs="DELETE /tokens/{id}" label={`Revoke ${row.name}`} params={{ id: row.id }} touches={['/tokens']} confirm={{ title: `Revoke ${row.name}`, verb: 'Revoke', typed: row.name, children: <Text size="sm">Clients that use this token lose access immediately.</Text> }}>Revoke</Act> },
      ]} />
      {adding && <TokenDialog onMade={setMade} onClose={() => setAdding(false)} />}
    </Panel>
  );
}

function TokenDialog({ onMade, onClose }: { onMade: (text: string) => void; onClose: () => void }) {
  const [name, setName] = useState('');
  const [level, setLevel] = useState<Level>('viewer');
  const [days, setDays] = useState<number | string>(useCell(session).person?.sso ? 14 : 90); // An SSO user's token ends 30 days after the sign-in at the latest.
  const [only, setOnly] = useState<string[]>([]);
  const known = useCell(areas);
  const change = useChange('POST /tokens', ['/tokens']);
  const make = async () => {
    const answer = await change.mutateAsync({ body: { name, level, expires: new Date(Date.now() + Number(days) * 86_400_000).toISOString(), ...(only.length > 0 && { areas: only }) } });
    onMade(answer.token);
  };
  return (
    <ConfirmDialog title="New token" verb="Create" onConfirm={make} onClose={onClose}>
      <TextInput label="Name" required value={name} onChange={event => setName(event.currentTarget.value)} data-autofocus spellCheck={false} />
      <Group grow align="flex-end">
        <Select label="Access level" data={levels} value={level} onChange={value => setLevel((value ?? 'viewer') as Level)} />
        <NumberInput label="Lifetime (days)" required min={1} max={400} value={days} onChange={setDays} />
      </Group>
      {known.length > 0 && (
        <MultiSelect
          label="Areas" description={only.length === 0 ? 'Leave empty to allow the whole API.' : 'Requests to other areas are denied.'} data={known.map(area => area.name)} value={only} onChange={setOnly}
          renderOption={({ option }) => <div><Text size="sm">{option.label}</Text><Text size="xs" c="dimmed">{known.find(area => area.name === option.value)?.description}</Text></div>}
        />
      )}
    </ConfirmDialog>
  );
}
