import { Button, Checkbox, Group, Modal, PasswordInput, Select, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useChange } from '../api/hooks';
import type { Vault } from '../api/management';
import { ProblemNote } from './ProblemNote';
import { tell } from './toasts';
import { useCluster } from './useCluster';

export type EditedVault = Pick<Vault, 'name' | 'location' | 'passwordFile'> & Partial<Vault>;

/** Makes a vault known, or changes where it is. */
export function VaultDialog({ vault, onClose }: { vault: EditedVault; onClose: () => void }) {
  const can = useCan();
  const isNew = vault.name === '';
  const [name, setName] = useState(vault.name);
  const [location, setLocation] = useState(vault.location);
  const [passwordFile, setPasswordFile] = useState(vault.passwordFile);
  const [node, setNode] = useState(vault.node ?? null);
  const [user, setUser] = useState('');
  const [secret, setSecret] = useState('');
  const [create, setCreate] = useState(false);
  const [revision, setRevision] = useState(isNew ? 'none' : vault.revision);
  const onServer = /^(rest|s3):/.test(location);
  const nodes = useCluster().data?.nodes.map(item => item.name) ?? [];
  const keep = useChange('PUT /vaults/{name}', ['/vaults', '/snapshots']);
  const creating = useChange('POST /vaults/{name}/create', ['/vaults', '/snapshots']);
  const submit = async () => {
    let answer = await keep.mutateAsync({ params: { name }, body: { location, passwordFile, node, revision, ...(onServer && user !== '' ? { login: { user, password: secret } } : {}) } });
    setRevision(undefined); // It is this one's own from here on, also when what follows fails and is tried again.
    if (create) answer = await creating.mutateAsync({ params: { name }, body: {} });
    tell(answer?.message ?? 'Saved.');
    onClose();
  };
  return (
    <Modal opened onClose={onClose} title={<Text fw={600}>{isNew ? 'Add a vault' : `Edit ${vault.name}`}</Text>}>
      <form onSubmit={event => { event.preventDefault(); void submit().catch(() => undefined); }}>
        <Stack gap="sm">
          <TextInput label="Name" required value={name} readOnly={!isNew} onChange={event => setName(event.currentTarget.value)} spellCheck={false} />
          <TextInput label="Location" required description="A directory, rest:https://…, or s3:…" value={location} onChange={event => setLocation(event.currentTarget.value)} spellCheck={false} />
          <TextInput label="Password file" required description="Must exist on every node that uses the vault, readable only by root." value={passwordFile} onChange={event => setPasswordFile(event.currentTarget.value)} spellCheck={false} />
          {onServer && (
            <>
              <TextInput label={location.startsWith('s3:') ? 'Access key' : 'User'} description={vault.hasLogin ? 'Leave empty to keep the saved credentials.' : 'Server credentials for jobs and restores. Stored encrypted.'} value={user} onChange={event => setUser(event.currentTarget.value)} autoComplete="off" spellCheck={false} />
              {user !== '' && <PasswordInput label={location.startsWith('s3:') ? 'Secret key' : 'Password'} required value={secret} onChange={event => setSecret(event.currentTarget.value)} autoComplete="new-password" />}
            </>
          )}
          <Select label="Access node" description="Set this if only some nodes can reach the vault." data={nodes} value={node} onChange={setNode} clearable allowDeselect placeholder="any node" clearButtonProps={{ 'aria-label': 'Any node' }} />
          {isNew && can('POST /vaults/{name}/create') && <Checkbox label="Initialize a new vault at this location" checked={create} onChange={event => setCreate(event.currentTarget.checked)} />}
          <ProblemNote error={keep.error ?? creating.error} />
          <Group justify="flex-end" gap="xs"><Button variant="default" onClick={onClose}>Cancel</Button><Button type="submit" loading={keep.isPending || creating.isPending}>Save</Button></Group>
        </Stack>
      </form>
    </Modal>
  );
}
