import { Button, Group, Modal, PasswordInput, Radio, Select, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { executed } from '../api/acts';
import { useChange } from '../api/hooks';
import type { Vault } from '../api/management';
import { labelsFrom } from './fieldLabels';
import { FolderInput } from './FolderInput';
import { OccupiedWarning } from './OccupiedWarning';
import { ProblemNote } from './ProblemNote';
import { isSealed, RecoverySheetDialog } from './RecoverySheet';
import { tell } from './toasts';
import { told } from './told';
import { useCluster } from './useCluster';

export type EditedVault = Pick<Vault, 'name' | 'location' | 'passwordFile'> & Partial<Vault>;

export const newVault: EditedVault = { name: '', location: '', passwordFile: '' };

const labelOf = labelsFrom({ location: 'Location', node: 'Access node', passwordFile: 'Password file', vaultPassword: 'Vault password', 'login.password': 'Password' });

/** Creates or registers a vault, or changes its registration. A newly sealed password leads on to the recovery sheet. */
export function VaultDialog({ vault, suggestedName = '', onClose }: { vault: EditedVault; suggestedName?: string; onClose: () => void }) {
  const isNew = vault.name === '';
  const [name, setName] = useState(vault.name || suggestedName);
  const [location, setLocation] = useState(vault.location);
  const [create, setCreate] = useState(isNew);
  const [sealed, setSealed] = useState(isNew || isSealed(vault));
  const [passwordFile, setPasswordFile] = useState(isSealed(vault) ? '' : vault.passwordFile);
  const [vaultPassword, setVaultPassword] = useState('');
  const [chosenNode, setNode] = useState<string | null | undefined>(isNew ? undefined : vault.node ?? null);
  const [user, setUser] = useState('');
  const [secret, setSecret] = useState('');
  const [showsSheet, setShowsSheet] = useState(false);
  const onServer = /^(rest|s3):/.test(location);
  const cluster = useCluster().data;
  const nodes = cluster?.nodes.map(item => item.name) ?? [];
  // A new directory exists on one machine only, unless the user knows that it is shared.
  const node = chosenNode === undefined ? (location.startsWith('/') ? cluster?.answeredBy ?? null : null) : chosenNode;
  const keep = useChange('PUT /vaults/{name}', ['/vaults', '/snapshots', '/policy-status', '/jobs']);
  const submit = async () => {
    const password = !sealed ? { passwordFile } : !create && vaultPassword !== '' ? { vaultPassword } : {};
    const login = onServer && user !== '' ? { login: { user, password: secret } } : {};
    const answer = await keep.mutateAsync({ params: { name }, body: { location, node, create, revision: isNew ? 'none' : vault.revision, ...password, ...login } });
    const saved = executed(answer);
    if (saved && sealed && isNew) {
      if (saved.warning) tell(saved.warning, 'warn');
      return setShowsSheet(true);
    }
    told(answer, 'Saved.');
    onClose();
  };
  if (showsSheet) return <RecoverySheetDialog vault={name} onClose={onClose} />;
  return (
    <Modal opened onClose={onClose} title={<Text fw={600}>{isNew ? 'Add a vault' : `Edit ${vault.name}`}</Text>}>
      <form onSubmit={event => { event.preventDefault(); void submit().catch(() => undefined); }}>
        <Stack gap="sm">
          {isNew && (
            <Radio.Group aria-label="New or existing" value={String(create)} onChange={value => setCreate(value === 'true')}>
              <Group><Radio value="true" label="Create a new vault" /><Radio value="false" label="Register an existing vault" /></Group>
            </Radio.Group>
          )}
          <TextInput label="Name" required value={name} readOnly={!isNew} onChange={event => setName(event.currentTarget.value)} spellCheck={false} />
          <FolderInput label="Location" required description="A directory, preferably on another disk than the data, or rest:https://…, s3:…, sftp:user@host:/path or rclone:remote:path." placeholder="/srv/vault" node={node} value={location} onChange={setLocation} />
          {!isNew && location !== vault.location && (
            <Text size="sm" role="note">
              The jobs of its policies switch to the new location, which must hold the same vault: move its files there
              first. A job that finds another vault fails until you accept that vault on the job’s page.
            </Text>
          )}
          {create && <OccupiedWarning path={location} node={node} />}
          {/^(sftp|rclone):/.test(location) && <Text size="xs" c="dimmed">Uses the SSH keys or rclone configuration of the account that runs the job on each node, and root’s for browsing and restores.</Text>}
          {onServer && (
            <>
              <TextInput label={location.startsWith('s3:') ? 'Access key' : 'User'} description={vault.hasLogin ? 'Leave empty to keep the saved credentials.' : 'Server credentials for jobs and restores. Stored encrypted.'} value={user} onChange={event => setUser(event.currentTarget.value)} autoComplete="off" spellCheck={false} />
              {user !== '' && <PasswordInput label={location.startsWith('s3:') ? 'Secret key' : 'Password'} required value={secret} onChange={event => setSecret(event.currentTarget.value)} autoComplete="new-password" />}
            </>
          )}
          <Select label="Access node" description="Set this if only some nodes can reach the vault." data={nodes} value={node} onChange={setNode} clearable allowDeselect placeholder="any node" clearButtonProps={{ 'aria-label': 'Any node' }} />
          <Radio.Group label="Encryption password" value={String(sealed)} onChange={value => setSealed(value === 'true')}>
            <Stack gap={6} mt={6}>
              <Radio value="true" label="Sealed in the cluster" description={create ? 'It is generated, and you save it on a recovery sheet.' : undefined} />
              <Radio value="false" label="In a file on the nodes" />
            </Stack>
          </Radio.Group>
          {sealed && !create && <PasswordInput label="Vault password" required={!isSealed(vault)} description={isSealed(vault) ? 'Leave empty to keep the sealed password.' : 'It is checked against the vault before it is saved.'} value={vaultPassword} onChange={event => setVaultPassword(event.currentTarget.value)} autoComplete="new-password" />}
          {!sealed && <TextInput label="Password file" required description="Must exist on every node that uses the vault, readable only by root." value={passwordFile} onChange={event => setPasswordFile(event.currentTarget.value)} spellCheck={false} />}
          <ProblemNote error={keep.error} labelOf={labelOf} />
          <Group justify="flex-end" gap="xs"><Button variant="default" onClick={onClose}>Cancel</Button><Button type="submit" loading={keep.isPending}>{create ? 'Create' : 'Save'}</Button></Group>
        </Stack>
      </form>
    </Modal>
  );
}
