import { Button, Checkbox, Text } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../api/acts';
import { useCan } from '../api/features';
import { useChange } from '../api/hooks';
import type { Recovery } from '../api/management';
import { Act } from './Act';
import { ConfirmDialog } from './ConfirmDialog';
import { keptDisks, lossOf } from './recoveries';
import { hasMirror } from './RecoveryStatus';
import { told } from './told';

const touches = ['/recoveries', '/cluster'];
const discards = 'POST /recoveries/{recovery}/discard';

const stopEffects: Record<Recovery['kind'], string> = {
  mount: 'The snapshot is unmounted, and programs that read it lose access.',
  instantRestore: 'Resources that depend on it stop too. Its files and changes are kept.',
  iscsi: 'Its clients lose access. Its changes are kept.',
  vm: 'Its clients lose access. Its changes are kept.',
};

interface Props {
  recovery: Recovery;
  size?: 'compact-xs';
  onDiscarded?: () => void;
}

export function RecoveryActions({ recovery, size, onDiscarded }: Props) {
  const can = useCan();
  // The dialog confirms what it showed when it opened. Later changes make the service refuse.
  const [discarding, setDiscarding] = useState<Recovery | null>(null);
  const { name, state } = recovery;
  const shared = { params: { recovery: recovery.id }, touches, size };
  return (
    <>
      {(state === 'stopped' || state === 'failed') && (
        <Act needs="POST /recoveries/{recovery}/resume" label={`Resume ${name}`} {...shared}>
          Resume
        </Act>
      )}
      {state !== 'stopped' && state !== 'stopping' && (
        <Act
          needs="POST /recoveries/{recovery}/stop"
          label={`Stop ${name}`}
          {...shared}
          confirm={{
            title: `Stop ${name}`,
            verb: 'Stop',
            children: (
              <Text size="sm">
                {stopEffects[recovery.kind]}
                {hasMirror(recovery) &&
                  ' Its mirror is not finished. The next start begins it again and overwrites its target.'}
              </Text>
            ),
          }}
        >
          Stop
        </Act>
      )}
      {can(discards) && (
        <Button size={size} variant="default" aria-label={`Discard ${name}`} onClick={() => setDiscarding(recovery)}>
          Discard…
        </Button>
      )}
      {discarding && (
        <DiscardDialog recovery={discarding} onDiscarded={onDiscarded} onClose={() => setDiscarding(null)} />
      )}
    </>
  );
}

function DiscardDialog({ recovery, onDiscarded, onClose }: Props & { onClose: () => void }) {
  const [keepPin, setKeepPin] = useState(false);
  const discard = useChange(discards, touches);
  const secondPerson = useSecondPerson()(discards);
  const losesData = recovery.mayHaveChanges !== false;
  const discardChanges = losesData || keptDisks(recovery).length > 0;
  const submit = async (reason: string) => {
    const answer = await discard.mutateAsync({
      params: { recovery: recovery.id },
      body: { discardChanges, keepPin },
      reason,
    });
    if (told(answer, 'Discarded.')) onDiscarded?.();
  };
  return (
    <ConfirmDialog
      title={`Discard ${recovery.name}`}
      verb={losesData ? 'Discard changes' : 'Discard'}
      typed={discardChanges ? recovery.name : undefined}
      secondPerson={secondPerson}
      onConfirm={submit}
      onClose={onClose}
    >
      <Text size="sm" fw={discardChanges ? 600 : undefined}>
        {lossOf(recovery)}
      </Text>
      {hasMirror(recovery) && (
        <Text size="sm" fw={600}>
          Its mirror is not finished, so the target may be incomplete. To keep the disk, finish the mirror first.
        </Text>
      )}
      <Text size="sm">
        The recovery is stopped and removed.
        {recovery.snapshots.length > 0 && ' Its snapshot stays in the vault, and retention applies to it again.'}
      </Text>
      {discard.error && recovery.vault && (
        <Checkbox
          label="Leave the pin in the vault, because the vault cannot be reached"
          checked={keepPin}
          onChange={(event) => setKeepPin(event.currentTarget.checked)}
        />
      )}
    </ConfirmDialog>
  );
}
