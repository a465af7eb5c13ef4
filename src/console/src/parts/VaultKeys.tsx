import { Button, Checkbox, Group, Modal, PasswordInput, Radio, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useChange, useList } from '../api/hooks';
import type { VaultKey } from '../api/management';
import { Act } from './Act';
import { DataTable } from './DataTable';
import { Panel } from './Panel';
import { ProblemNote } from './ProblemNote';
import { tell } from './toasts';
import { When } from './When';

/** The passwords that open a vault, without them. */
export function VaultKeys({ vault }: { vault: string }) {
  const can = useCan();
  const place = path`/vaults/${vault}/keys`;
  const keys = useList('/vaults/{name}/keys', { name: vault });
  const [adding, setAdding] = useState(false);
  return (
    <Panel title="Passwords" flush actions={can('POST /vaults/{name}/keys') && (
      <>
        <Act size="xs" needs="POST /vaults/{name}/keys" params={{ name: vault }} body={{ use: true }} touches={['/vaults']}
          confirm={{ title: `Rotate the password of ${vault}`, verb: 'Rotate', children: (
            <Text size="sm">
              Adds a key with a generated password, and seals it in the cluster. The jobs of its policies switch to it.
              Then save the new recovery sheet, update any jobs that you declared yourself, and remove the old key.
            </Text>
          ) }}>Rotate…</Act>
        <Button size="xs" variant="default" onClick={() => setAdding(true)}>Add password…</Button>
      </>
    )}>
      <DataTable<VaultKey> label="Passwords" rows={keys.items} error={keys.error} pending={keys.pending} rowKey={row => row.id} columns={[
        { title: 'Key', cell: row => <span className="mono">{row.id.slice(0, 10)}</span>, look: 'tight' },
        { title: 'Created by', cell: row => `${row.user}@${row.host}` },
        { title: 'Created', cell: row => <When at={row.created} />, look: 'tight' },
        { title: 'Status', cell: row => (row.current ? 'Used by the cluster' : 'Additional key') },
        { title: '', cell: row => !row.current && (
          <Act size="compact-xs" needs="DELETE /vaults/{name}/keys/{key}" label={`Remove key ${row.id.slice(0, 10)}`} params={{ name: vault, key: row.id }} touches={[place]}
            confirm={{ title: `Remove key ${row.id.slice(0, 10)}`, verb: 'Remove', typed: row.id.slice(0, 10), children: <Text size="sm">Jobs and users that use this password lose access to the vault.</Text> }}>Remove</Act>
        ) },
      ]} />
      {adding && <KeyDialog vault={vault} place={place} onClose={() => setAdding(false)} />}
    </Panel>
  );
}

function KeyDialog({ vault, place, onClose }: { vault: string; place: string; onClose: () => void }) {
  const [inFile, setInFile] = useState(false);
  const [password, setPassword] = useState('');
  const [again, setAgain] = useState('');
  const [passwordFile, setPasswordFile] = useState('');
  const [use, setUse] = useState(false);
  const add = useChange('POST /vaults/{name}/keys', [place, '/vaults']);
  const ready = inFile ? passwordFile.startsWith('/') : password.trim() !== '' && password === again;
  const submit = () => add.mutateAsync({ params: { name: vault }, body: inFile ? { passwordFile, use } : { password } }).then(answer => { tell(answer.message ?? 'Added.'); onClose(); }, () => undefined);
  return (
    <Modal opened onClose={onClose} title={<Text fw={600}>Add a password to {vault}</Text>}>
      <form onSubmit={event => { event.preventDefault(); if (ready) void submit(); }}>
        <Stack gap="sm">
          <Radio.Group label="Used by" value={inFile ? 'file' : 'typed'} onChange={value => setInFile(value === 'file')}>
            <Stack gap={6} mt={6}>
              <Radio value="typed" label="Administrators" description="A recovery password. Holdfast does not store it, so keep it in a safe place." />
              <Radio value="file" label="Nodes" description="A password stored in a file on every node that uses the vault." />
            </Stack>
          </Radio.Group>
          {inFile ? (
            <>
              <TextInput label="Password file" required value={passwordFile} onChange={event => setPasswordFile(event.currentTarget.value)} spellCheck={false} />
              <Checkbox label="Switch the cluster to this password"
                description="The jobs of its policies switch too. The old password is valid until you remove its key."
                checked={use} onChange={event => setUse(event.currentTarget.checked)} />
            </>
          ) : (
            <>
              <PasswordInput label="New password" required autoComplete="new-password" value={password} onChange={event => setPassword(event.currentTarget.value)} />
              <PasswordInput label="Confirm password" required autoComplete="new-password" value={again} error={again !== '' && again !== password ? 'The passwords do not match.' : undefined} onChange={event => setAgain(event.currentTarget.value)} />
            </>
          )}
          <ProblemNote error={add.error} />
          <Group justify="flex-end" gap="xs"><Button variant="default" onClick={onClose}>Cancel</Button><Button type="submit" disabled={!ready} loading={add.isPending}>Add</Button></Group>
        </Stack>
      </form>
    </Modal>
  );
}
