import { Button, Modal, Text } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../../api/acts';
import { touches, type DatabaseMember, type ReplicatedDatabase } from '../../api/databases';
import { useCan } from '../../api/features';
import { useChange, useGet } from '../../api/hooks';
import { Act } from '../Act';
import { ConfirmDialog } from '../ConfirmDialog';
import { ProblemNote } from '../ProblemNote';
import { told } from '../told';

const promotes = 'POST /replicated-databases/{role}/members/{node}/promotion';

export function MemberActions({ database, member }: { database: ReplicatedDatabase; member: DatabaseMember }) {
  const can = useCan();
  const [promoting, setPromoting] = useState(false);
  const [role, node] = [database.name, member.node];
  if (member.isStale || node === database.primary) return null;
  if (database.primary === null) {
    if (database.health !== 'unavailable' || !can(promotes)) return null;
    return (
      <>
        <Button
          size="compact-xs"
          variant="default"
          aria-label={`Force promotion of ${node}`}
          onClick={() => setPromoting(true)}
        >
          Force promotion…
        </Button>
        {promoting && <PromoteDialog role={role} node={node} onClose={() => setPromoting(false)} />}
      </>
    );
  }

  const isLastStandby = !database.members.some((other) => other.node !== node && other.isStreaming);
  const blocks = database.replication === 'synchronous' && database.onStandbyLoss === 'block';
  return (
    <Act
      needs="POST /replicated-databases/{role}/members/{node}/reinit"
      params={{ role, node }}
      touches={touches}
      size="compact-xs"
      label={`Re-clone ${node}`}
      confirm={{
        title: `Re-clone ${role} on ${node}`,
        verb: 'Re-clone',
        typed: node,
        children: (
          <>
            <Text size="sm">
              The data in <span className="mono">{member.dataDirectory}</span> on {node} is discarded and cloned again.
            </Text>
            {isLastStandby && (
              <Text size="sm" fw={600}>
                No other standby is streaming, so {blocks ? 'writes block' : 'no failover is possible'} until {node} has
                caught up.
              </Text>
            )}
          </>
        ),
      }}
    >
      Re-clone…
    </Act>
  );
}

/** Offers the confirmation only together with a current preview of the loss. */
function PromoteDialog({ role, node, onClose }: { role: string; node: string; onClose: () => void }) {
  const params = { role, node };
  const preview = useGet('/replicated-databases/{role}/members/{node}/promotion', params, 1_000);
  const secondPerson = useSecondPerson()(promotes);
  const promote = useChange(promotes, touches);
  const title = `Force promotion of ${node}`;
  const current = preview.isFetchedAfterMount && !preview.error ? preview.data : undefined;
  if (!current?.canForce) {
    return (
      <Modal opened onClose={onClose} size="lg" title={<Text fw={600}>{title}</Text>}>
        <ProblemNote error={preview.error} />
        {!preview.error && <Text size="sm">{current?.explanation ?? 'Calculating the loss…'}</Text>}
      </Modal>
    );
  }

  const confirm = async (reason: string) => told(await promote.mutateAsync({ params, reason }), 'Promotion forced.');
  return (
    <ConfirmDialog
      title={title}
      verb="Promote and accept the loss"
      typed={role}
      secondPerson={secondPerson}
      onConfirm={confirm}
      onClose={onClose}
    >
      <Text size="sm" fw={600}>
        {current.explanation}
      </Text>
      <Text size="sm">This cannot be undone. To lose nothing, start a member that has every commit instead.</Text>
    </ConfirmDialog>
  );
}
