import { Button, Checkbox, Group, Text } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useGet, useList } from '../api/hooks';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { Capacity } from '../parts/Capacity';
import { Facts } from '../parts/Facts';
import { bytes } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { isSealed, RecoverySheetButton, UnsavedSheetWarning } from '../parts/RecoverySheet';
import { go } from '../parts/router';
import { SnapshotTable } from '../parts/SnapshotTable';
import { VaultDialog } from '../parts/VaultDialog';
import { VaultKeys } from '../parts/VaultKeys';
import { VaultWork } from '../parts/VaultWork';
import { When } from '../parts/When';

/** One vault: what is in it, what keeps it in order, who can open it. */
export function Vault({ vault: name }: { vault: string }) {
  const can = useCan();
  const vaults = useList('/vaults', {}, 5_000);
  const [editing, setEditing] = useState(false);
  const [all, setAll] = useState(false);
  const vault = vaults.items.find(row => row.name === name);
  const trail = [{ to: '/vaults', text: 'Vaults' }];
  if (!vault) return <PageFrame title={name} trail={trail}>{vaults.error ? <ProblemNote error={vaults.error} /> : !vaults.pending && <Text size="sm">This vault is not registered.</Text>}</PageFrame>;
  return (
    <PageFrame title={name} trail={trail} badge={<State of={vault.status} />} lead={<span className="mono">{vault.location}</span>} actions={
      <>
        {can('GET /databases') && can('POST /restores') && <Button variant="default" onClick={() => go(path`/restore-database/${name}`)}>Restore database…</Button>}
        {isSealed(vault) && <RecoverySheetButton vault={name} primary={vault.sheetUnsaved} />}
        {can('PUT /vaults/{name}') && <Button variant="default" onClick={() => setEditing(true)}>Edit…</Button>}
      </>
    }>
      {vault.sheetUnsaved && <UnsavedSheetWarning />}
      <Panel title="State">
        <Facts of={[['Snapshots', vault.snapshots], ['Catalog updated', <When key="l" at={vault.listed} />], [isSealed(vault) ? 'Sealed password' : 'Password file', <span key="p" className="mono">{vault.passwordFile}</span>], ['Access node', vault.node ?? 'any node']]} />
        {(vault.statusReason ?? vault.trouble) && <Text size="sm" c="var(--bad)" mt="xs">{vault.statusReason ?? vault.trouble}</Text>}
        <Group gap="xs" mt="sm">
          <Act size="xs" needs="POST /vaults/{name}/test" params={{ name }} touches={['/vaults', '/snapshots']}>Test</Act>
          {vault.trouble && <Act size="xs" needs="POST /vaults/{name}/create" params={{ name }} body={{}} touches={['/vaults', '/snapshots']}
            confirm={{ title: `Initialize ${name}`, verb: 'Initialize', children: <Text size="sm">Creates an empty vault at {vault.location}, with the password in {isSealed(vault) ? 'the cluster' : vault.passwordFile}. An existing vault is not modified.</Text> }}>Initialize…</Act>}
          <VaultWork vault={name} />
          <Act size="xs" needs="POST /vaults/{name}/unlock" params={{ name }} body={{ all }} touches={[]}
            confirm={{ title: `Remove stale locks from ${name}`, verb: 'Remove', danger: all, children: <Checkbox label="Also remove active locks (aborts running operations)" checked={all} onChange={event => setAll(event.currentTarget.checked)} /> }}>Unlock…</Act>
        </Group>
      </Panel>
      <Capacity vault={name} />
      {can('GET /vaults/{name}/statistics') && <Contents vault={name} />}
      {can('GET /vaults/{name}/keys') && <VaultKeys vault={name} />}
      {can('GET /snapshots') && <Panel title="Snapshots" flush><SnapshotTable query={{ vault: name }} /></Panel>}
      {editing && <VaultDialog vault={vault} onClose={() => setEditing(false)} />}
    </PageFrame>
  );
}

/** Counted when it is asked for: every snapshot is gone through. */
function Contents({ vault }: { vault: string }) {
  const [asked, setAsked] = useState(false);
  const { data, error, isFetching } = useGet(asked ? '/vaults/{name}/statistics' : null, { name: vault });
  return (
    <Panel title="Statistics" actions={!data && <Button size="xs" variant="default" loading={isFetching} onClick={() => setAsked(true)}>Calculate</Button>}>
      <ProblemNote error={error} />
      {data ? <Facts of={[['Restore size of all snapshots', bytes(data.restoreBytes)], ['Stored size', bytes(data.rawBytes)], ['Uncompressed size', bytes(data.uncompressedBytes)], ['Space saved', data.restoreBytes > 0 ? `${Math.max(0, Math.round(100 - (100 * data.rawBytes) / data.restoreBytes))} %` : null]]} />
        : !error && <Text size="sm" c="dimmed">This scans every snapshot and can be slow for a large vault.</Text>}
    </Panel>
  );
}
