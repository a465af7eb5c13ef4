import { Select, Text } from '@mantine/core';
import { useState } from 'react';
import { useList } from '../../api/hooks';
import { touches, type UnmanagedHistory } from '../../api/policies';
import { useDryRun } from '../../api/useDryRun';
import { labelsFrom } from '../fieldLabels';
import { PreviewDialog } from '../PreviewDialog';
import { ExpirySummary } from './ExpirySummary';
import { isLoss, subjectOf } from './retentionText';

const route = 'POST /policies/{name}/adopt';
const labelOf = labelsFrom({ item: 'Item' });

/** Puts a history under the retention of a policy that backs up to its vault. */
export function AdoptDialog({ history, onClose }: { history: UnmanagedHistory; onClose: () => void }) {
  const { id, vault } = history;
  const policies = useList('/policies');
  const names = policies.items.filter(({ vaults }) => vaults.includes(vault)).map((policy) => policy.name);
  const [chosen, setChosen] = useState<string | null>(null);
  const [item, setItem] = useState<string | null>(null);
  const name = chosen ?? (names.length === 1 ? names[0] : undefined);
  const items = useList('/things').items.filter(({ policy }) => policy === name);
  const body = { histories: [id], vault, item };
  const preview = useDryRun(route, name ? { params: { name, dryRun: true }, body } : null);
  const until = preview.data?.histories[0]?.newest;
  return (
    <PreviewDialog
      title={`Adopt the snapshots of ${subjectOf(history)}`}
      verb="Adopt"
      danger={preview.data?.retention.some(isLoss)}
      input={name && until ? { params: { name }, body: { ...body, until } } : null}
      {...{ route, preview, labelOf, touches, onClose }}
    >
      <Select
        label="Policy"
        description="Its retention rules then apply to these snapshots, and may expire them."
        required
        searchable
        data={names}
        value={name ?? null}
        onChange={(value) => {
          setChosen(value);
          setItem(null);
        }}
        error={!policies.pending && names.length === 0 && `No policy backs up to vault ${vault}. Create one first.`}
      />
      <Select
        label="Item"
        description="The item that continues them."
        placeholder="the one with the same data"
        searchable
        allowDeselect
        data={items.map(({ key, displayName }) => ({ value: key, label: displayName ?? key }))}
        value={item}
        onChange={setItem}
      />
      <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
        {preview.data?.effects[0]}
      </Text>
      <ExpirySummary reports={preview.data?.retention} />
    </PreviewDialog>
  );
}
