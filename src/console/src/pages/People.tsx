import { Button, Group, Select, Stack, Switch, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import type { GrantInfo, Level } from '../api/cluster';
import { executed } from '../api/acts';
import { useCan } from '../api/features';
import { useChange, useGet, useList } from '../api/hooks';
import type { Person } from '../api/management';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { ConfirmDialog } from '../parts/ConfirmDialog';
import { DataTable } from '../parts/DataTable';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { told } from '../parts/told';
import { ShownOnce } from '../parts/ShownOnce';
import { JoinTokenPanel } from '../parts/signIn/JoinTokenPanel';
import { SecondFactorPanel } from '../parts/signIn/SecondFactorPanel';
import { SsoPanels } from '../parts/signIn/SsoPanels';
import { Tokens } from './Tokens';

export const levels: { value: Level; label: string }[] = [{ value: 'viewer', label: 'Viewer: read-only' }, { value: 'operator', label: 'Operator: start, stop, move and run' }, { value: 'admin', label: 'Admin: full access' }];

/** Who may sign in, and with which rights. */
export function People() {
  const can = useCan();
  const people = useList('/people');
  const tokens = useList(can('GET /tokens') ? '/tokens' : null);
  const grants = useGet(can('GET /access') ? '/access' : null);
  const [edited, setEdited] = useState<Person | 'new' | null>(null);
  const [made, setMade] = useState<string | null>(null);
  return (
    <PageFrame title="Users and API tokens">
      <Panel title="Users" flush actions={can('PUT /people/{name}') && <Button variant="default" onClick={() => setEdited('new')}>Add user…</Button>}>
        {made && <ShownOnce text={made} onClose={() => setMade(null)} />}
        <DataTable<Person> label="Users" rows={people.items} error={people.error} pending={people.pending} rowKey={row => row.name} columns={[
          { title: 'Name', cell: row => row.name },
          { title: 'Access level', cell: row => row.level, look: 'tight' },
          { title: 'State', cell: row => <State of={row.disabled ? 'paused' : 'active'} text={row.disabled ? 'Disabled' : 'Active'} />, look: 'tight' },
          { title: 'Password', cell: row => (row.oneTimePassword ? 'One-time' : 'Set'), look: 'tight' },
          { title: 'Second factor', cell: row => (row.secondFactor ? 'Yes' : 'No'), look: 'tight' },
          { title: '', cell: row => (
            <Group gap={6} wrap="nowrap">
              {can('PUT /people/{name}') && <Button size="compact-xs" variant="default" aria-label={`Edit ${row.name}`} onClick={() => setEdited(row)}>Edit</Button>}
              <Act size="compact-xs" needs="DELETE /people/{name}" label={`Remove ${row.name}`}
                params={{ name: row.name }} touches={['/people', '/tokens']}
                confirm={{ title: `Remove ${row.name}`, verb: 'Remove', typed: row.name, children: (
                  <Text size="sm">The user is signed out immediately, and their API tokens are revoked.</Text>
                ) }}>Remove</Act>
            </Group>
          ) },
        ]} />
      </Panel>
      {can('GET /tokens') && <Tokens of={tokens} />}
      {can('GET /join-tokens') && <JoinTokenPanel />}
      {can('GET /second-factor') && <SecondFactorPanel />}
      {can('GET /sso') && <SsoPanels />}
      {grants.data && (
        <Panel title="Command-line access" flush>
          <DataTable<GrantInfo> label="Grants" rows={grants.data} rowKey={row => row.subject} empty="Only root may use the command line." columns={[
            { title: 'Subject', cell: row => <span className="mono">{row.subject}</span> }, { title: 'Access level', cell: row => row.level }, { title: 'Label', cell: row => row.label ?? '–' },
            { title: '', cell: row => <Act size="compact-xs" needs="DELETE /access/{subject}" label={`Revoke access for ${row.subject}`} params={{ subject: row.subject }} touches={['/access']} confirm={{ title: `Revoke access for ${row.subject}`, verb: 'Revoke', typed: row.subject }}>Revoke</Act> },
          ]} />
        </Panel>
      )}
      {edited && <PersonDialog person={edited === 'new' ? null : edited} onMade={setMade} onClose={() => setEdited(null)} />}
    </PageFrame>
  );
}

function PersonDialog({ person, onMade, onClose }: { person: Person | null; onMade: (password: string) => void; onClose: () => void }) {
  const [name, setName] = useState(person?.name ?? '');
  const [level, setLevel] = useState<Level>(person?.level ?? 'viewer');
  const [oneTime, setOneTime] = useState(person === null);
  const [disabled, setDisabled] = useState(person?.disabled ?? false);
  const change = useChange('PUT /people/{name}', ['/people']);
  const keep = async () => {
    const answer = await change.mutateAsync({ params: { name }, body: { level, disabled, oneTimePassword: oneTime } });
    told(answer, 'Saved.');
    const password = executed(answer)?.oneTimePassword;
    if (password) onMade(password);
  };
  return (
    <ConfirmDialog title={person ? `Edit ${person.name}` : 'Add user'} verb="Save" onConfirm={keep} onClose={onClose}>
      <Stack gap="sm">
        <TextInput label="Name" description="A name or an email address, in lowercase."
          required readOnly={person !== null} value={name} onChange={event => setName(event.currentTarget.value)} autoComplete="off" spellCheck={false} />
        <Select label="Access level" data={levels} value={level} onChange={value => setLevel((value ?? 'viewer') as Level)} />
        <Switch label="Generate a one-time password" description="It is shown once. The user must change it at the next sign-in." checked={oneTime} disabled={person === null} onChange={event => setOneTime(event.currentTarget.checked)} />
        <Switch label="Disabled: cannot sign in" checked={disabled} onChange={event => setDisabled(event.currentTarget.checked)} />
      </Stack>
    </ConfirmDialog>
  );
}
