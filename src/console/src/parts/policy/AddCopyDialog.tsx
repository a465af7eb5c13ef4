import { Radio, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useList } from '../../api/hooks';
import type { Policy } from '../../api/management';
import { touches } from '../../api/policies';
import { useDryRun } from '../../api/useDryRun';
import { PreviewDialog } from '../PreviewDialog';
import { ProblemNote } from '../ProblemNote';
import { PolicyNotes } from '../retention/PolicyNotes';
import { Link } from '../router';

/** Lets a policy copy its backups to another registered vault. */
export function AddCopyDialog({ policy, onClose }: { policy: Policy; onClose: () => void }) {
  const vaults = useList('/vaults');
  const copies = policy.copies ?? [];
  const unused = vaults.items.filter(
    ({ name }) => !policy.vaults?.includes(name) && !copies.some(({ vault }) => vault === name),
  );
  const [chosen, setChosen] = useState<string | null>(null);
  const vault = unused.length === 1 ? unused[0]?.name : unused.find(({ name }) => name === chosen)?.name;
  const input = vault ? { params: { name: policy.name }, body: { ...policy, copies: [...copies, { vault }] } } : null;
  const preview = useDryRun('POST /policies/{name}/preview', input);
  return (
    <PreviewDialog
      route="PUT /policies/{name}"
      title={`Add a copy to ${policy.name}`}
      verb="Add copy"
      input={preview.data?.problems.length === 0 ? input : null}
      done={`Policy ${policy.name} now copies its backups to vault ${vault}.`}
      {...{ preview, touches, onClose }}
    >
      <Text size="sm">
        Existing and new backups are copied at least hourly, and kept by the policy’s retention rules. To change that,
        edit the policy.
      </Text>
      <ProblemNote error={vaults.error} />
      {unused.length > 0 && (
        <Radio.Group label="Copy to" value={vault ?? null} onChange={setChosen}>
          <Stack gap="xs" mt={6} style={{ overflowWrap: 'anywhere' }}>
            {unused.map(({ name, location }) => (
              <Radio key={name} value={name} label={name} description={location} />
            ))}
          </Stack>
        </Radio.Group>
      )}
      {unused.length === 0 && !vaults.pending && !vaults.error && (
        <Text size="sm">
          The policy uses every registered vault. <Link to="/vaults">Add a vault</Link> first.
        </Text>
      )}
      <PolicyNotes of={preview.data} />
    </PreviewDialog>
  );
}
