import { Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useChange } from '../../api/hooks';
import { touches } from '../../api/items';
import type { CoverageItem } from '../../api/management';
import { Act } from '../Act';
import { ConfirmDialog } from '../ConfirmDialog';
import { DialogButton } from '../DialogButton';
import { moment } from '../format';
import { tell } from '../toasts';
import { statusOf } from './coverageStatus';
import { GapRemedy } from './GapRemedy';

/** Each gap with its reason, and the step that closes it. */
export function ItemGaps({ item, size }: { item: CoverageItem; size: 'xs' | 'sm' }) {
  return item.gaps.map((gap) => (
    <div key={gap.kind}>
      <Text size={size} c={size === 'xs' ? 'dimmed' : undefined}>
        {gap.reason}
      </Text>
      {gap.accepted ? (
        <Text size={size}>
          Accepted by {gap.accepted.by}, {moment(gap.accepted.at)}: {gap.accepted.reason}
        </Text>
      ) : (
        <GapRemedy item={item} gap={gap} />
      )}
    </div>
  ));
}

/** Accepts an item's gaps, or withdraws that. */
export function GapAcceptance({ item }: { item: CoverageItem }) {
  return (
    <>
      {statusOf(item) === 'gap' && (
        <DialogButton
          size="compact-xs"
          needs="POST /coverage/accept"
          label={`Accept the gaps of ${item.id}`}
          dialog={(onClose) => <AcceptDialog item={item} onClose={onClose} />}
        >
          Accept…
        </DialogButton>
      )}
      {item.gaps.some((gap) => gap.accepted) && (
        <Act
          size="compact-xs"
          needs="POST /coverage/withdraw"
          label={`Withdraw the acceptance for ${item.id}`}
          body={{ item: item.id }}
          touches={touches}
        >
          Withdraw
        </Act>
      )}
    </>
  );
}

function AcceptDialog({ item, onClose }: { item: CoverageItem; onClose: () => void }) {
  const [reason, setReason] = useState('');
  const change = useChange('POST /coverage/accept', touches);
  const accept = async () => {
    await change.mutateAsync({ body: { item: item.id, reason } });
    tell(`The gaps of ${item.id} are accepted.`);
  };
  return (
    <ConfirmDialog title={`Accept the gaps of ${item.id}`} verb="Accept" onConfirm={accept} onClose={onClose}>
      <Text size="sm">
        {item.gaps.map((gap) => gap.reason).join(' ')} An accepted gap stays listed, but raises no alert.
      </Text>
      <TextInput
        label="Reason"
        required
        maxLength={200}
        value={reason}
        onChange={(event) => setReason(event.currentTarget.value)}
        data-autofocus
      />
    </ConfirmDialog>
  );
}
