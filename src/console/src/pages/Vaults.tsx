import { Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { Vault } from '../api/management';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { DataTable } from '../parts/DataTable';
import { PageFrame } from '../parts/PageFrame';
import { isSealed } from '../parts/RecoverySheet';
import { go, Link } from '../parts/router';
import { newVault, VaultDialog, type EditedVault } from '../parts/VaultDialog';
import { When } from '../parts/When';

/** Where snapshots are kept. */
export function Vaults() {
  const can = useCan();
  const vaults = useList('/vaults', {}, 5_000);
  const [edited, setEdited] = useState<EditedVault | null>(null);
  return (
    <PageFrame title="Vaults" actions={can('PUT /vaults/{name}') && <Button onClick={() => setEdited(newVault)}>Add vault…</Button>}>
      <div className="panel">
        <DataTable<Vault> label="Vaults" rows={vaults.items} error={vaults.error} pending={vaults.pending} rowKey={row => row.name} empty="No vaults are registered. Jobs can still refer to a vault by its location." columns={[
          { title: 'Vault', cell: row => <Link to={path`/vaults/${row.name}`}>{row.name}</Link>, look: 'tight' },
          { title: 'Status', cell: row => <State of={row.status} />, look: 'tight' },
          { title: 'Location', cell: row => <><span className="mono">{row.location}</span>{row.statusReason && <Text size="xs" c="var(--bad)">{row.statusReason}</Text>}</> },
          { title: 'Password', cell: row => (isSealed(row) ? <>Sealed{row.sheetUnsaved && <Text size="xs" c="var(--warn)">Recovery sheet not saved</Text>}</> : <span className="mono">{row.passwordFile}</span>) },
          { title: 'Access node', cell: row => row.node ?? 'any node' },
          { title: 'Snapshots', cell: row => row.snapshots ?? '–', look: 'right' },
          { title: 'Catalog updated', cell: row => <><When at={row.listed} />{row.trouble && !row.statusReason && <Text size="xs" c="var(--bad)">{row.trouble}</Text>}</> },
          { title: '', cell: row => (
            <Group gap={6}>
              <Act size="compact-xs" needs="POST /vaults/{name}/test" label={`Test ${row.name}`} params={{ name: row.name }} touches={['/vaults', '/snapshots']}>Test</Act>
              <Act size="compact-xs" needs="POST /vaults/{name}/catalogue" label={`Refresh catalog of ${row.name}`} params={{ name: row.name }} touches={['/snapshots', '/vaults']}>Refresh catalog</Act>
              {can('GET /databases') && can('POST /restores') && <Button size="compact-xs" variant="default" aria-label={`Restore a database from ${row.name}`} onClick={() => go(path`/restore-database/${row.name}`)}>Restore database…</Button>}
              {can('PUT /vaults/{name}') && <Button size="compact-xs" variant="default" aria-label={`Edit ${row.name}`} onClick={() => setEdited(row)}>Edit</Button>}
              <Act size="compact-xs" needs="DELETE /vaults/{name}" label={`Unregister ${row.name}`} params={{ name: row.name }} touches={['/vaults']}
                confirm={{ title: `Unregister ${row.name}`, verb: 'Unregister', typed: row.name, children: <Text size="sm">The vault is removed from the configuration, and policies can no longer use it. Its snapshots are not deleted.{isSealed(row) && ' The cluster deletes its password, so only the recovery sheet will open it.'}</Text> }}>Unregister</Act>
            </Group>
          ) },
        ]} />
      </div>
      {edited && <VaultDialog vault={edited} onClose={() => setEdited(null)} />}
    </PageFrame>
  );
}
