import { Alert, Button, Code, CopyButton, Group, Loader, Modal, Stack, Text } from '@mantine/core';
import { useEffect, useState } from 'react';
import { useCan } from '../api/features';
import { useChange } from '../api/hooks';
import type { RecoverySheet, Vault } from '../api/management';
import { call } from '../api/world';
import { download } from './saveFile';
import { ProblemNote } from './ProblemNote';

export const isSealed = (vault: Pick<Vault, 'passwordFile'>) => vault.passwordFile.startsWith('sealed:');

/** Shows the password of a vault, and asks the user to store it outside the cluster. */
export function RecoverySheetDialog({ vault, onClose }: { vault: string; onClose: () => void }) {
  // Not a query: the sheet must not stay in the cache, and every request is audited.
  const [sheet, setSheet] = useState<RecoverySheet | null>(null);
  const [error, setError] = useState<unknown>(null);
  useEffect(() => {
    call('POST /vaults/{name}/sheet', { params: { name: vault } }).then(setSheet, setError);
  }, [vault]);
  const confirm = useChange('POST /vaults/{name}/sheet/confirm', ['/vaults', '/alerts', '/overview']);
  const submit = (revision: string) =>
    confirm.mutate({ params: { name: vault }, body: { revision } }, { onSuccess: onClose });
  return (
    <Modal
      opened
      onClose={onClose}
      size="xl"
      closeOnClickOutside={false}
      title={<Text fw={600}>Recovery sheet of {vault}</Text>}
    >
      <Stack gap="sm">
        <Text size="sm">
          If the cluster is lost, only this sheet opens the vault. Store it outside the cluster, for example in a
          password manager.
        </Text>
        {!sheet && error === null && <Loader size="sm" role="status" aria-label="Loading the sheet" />}
        {sheet && (
          <Code block style={{ whiteSpace: 'pre-wrap', overflowWrap: 'anywhere' }}>
            {sheet.text}
          </Code>
        )}
        <ProblemNote error={error ?? confirm.error} />
        {sheet && (
          <Group justify="space-between" gap="xs">
            <Group gap="xs">
              <Button variant="default" onClick={() => download(`holdfast-${vault}-recovery-sheet.txt`, sheet.text)}>
                Download
              </Button>
              <CopyButton value={sheet.text}>
                {({ copied, copy }) => (
                  <Button variant="default" onClick={copy}>
                    {copied ? 'Copied' : 'Copy'}
                  </Button>
                )}
              </CopyButton>
            </Group>
            <Group gap="xs">
              <Button variant="default" onClick={onClose}>
                Later
              </Button>
              <Button loading={confirm.isPending} onClick={() => submit(sheet.revision)}>
                I have saved the sheet
              </Button>
            </Group>
          </Group>
        )}
      </Stack>
    </Modal>
  );
}

/** Shown only to administrators. */
export function RecoverySheetButton({ vault, primary }: { vault: string; primary?: boolean }) {
  const can = useCan();
  const [open, setOpen] = useState(false);
  if (!can('POST /vaults/{name}/sheet')) return null;
  return (
    <>
      <Button variant={primary ? 'filled' : 'default'} onClick={() => setOpen(true)}>
        Recovery sheet…
      </Button>
      {open && <RecoverySheetDialog vault={vault} onClose={() => setOpen(false)} />}
    </>
  );
}

export function UnsavedSheetWarning() {
  return (
    <Alert
      color="yellow"
      variant="outline"
      title="The recovery sheet has not been saved"
      styles={{ title: { color: 'var(--warn)' } }}
    >
      The cluster may hold the only copy of this vault’s password. If the cluster is lost, the backups cannot be read.
      An administrator must save the recovery sheet.
    </Alert>
  );
}
