import { Button, Menu } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import type { SnapshotRow } from '../api/management';
import { sentenceOf } from '../api/problem';
import { ExportDialog } from './ExportDialog';
import type { RecoveryKind } from './recoveries';
import { go } from './router';
import { StartRecoveryDialog } from './StartRecoveryDialog';

/** The recoveries that apply to a snapshot. A node is asked what it holds when the menu opens. */
export function RecoverMenu({ row }: { row: SnapshotRow }) {
  const can = useCan();
  const [opened, setOpened] = useState(false);
  const [dialog, setDialog] = useState<RecoveryKind | 'export' | null>(null);
  const { data, error } = useGet(opened ? '/snapshots/{id}/kind' : null, { id: row.id, vault: row.vault });
  if (!can('POST /recoveries')) return null;
  const kind = data?.kind;
  const isBootable = kind === 'image' || data?.machine;
  const close = () => setDialog(null);
  return (
    <>
      <Menu position="bottom-end" withinPortal opened={opened} onChange={setOpened}>
        <Menu.Target>
          <Button size="compact-xs" variant="default" aria-label={`Instant recovery of ${row.id.slice(0, 8)}`}>
            Recover
          </Button>
        </Menu.Target>
        <Menu.Dropdown maw={360}>
          {!kind && <Menu.Item disabled>{error ? sentenceOf(error) : 'Reading the snapshot…'}</Menu.Item>}
          {isBootable && <Menu.Item onClick={() => setDialog('vm')}>Start VM…</Menu.Item>}
          {kind && <Menu.Item onClick={() => setDialog('mount')}>Mount…</Menu.Item>}
          {isBootable && <Menu.Item onClick={() => setDialog('export')}>Export…</Menu.Item>}
          {kind === 'image' && (
            <>
              <Menu.Item onClick={() => setDialog('iscsi')}>Start iSCSI…</Menu.Item>
              <Menu.Item onClick={() => go(`${path`/restore/${row.vault}/${row.id}`}?inside=true`)}>
                Browse files
              </Menu.Item>
            </>
          )}
          {kind === 'files' && <Menu.Item onClick={() => setDialog('instantRestore')}>Instant restore…</Menu.Item>}
          {kind === 'database' && (
            <Menu.Item onClick={() => go(path`/restore-database/${row.vault}`)}>Restore the database…</Menu.Item>
          )}
        </Menu.Dropdown>
      </Menu>
      {dialog === 'export' && <ExportDialog row={row} onClose={close} />}
      {dialog && dialog !== 'export' && (
        <StartRecoveryDialog
          kind={dialog}
          source={{ vault: row.vault, snapshot: row.id }}
          isImage={kind === 'image'}
          initial={{ node: row.node ?? '' }}
          onClose={close}
        />
      )}
    </>
  );
}
