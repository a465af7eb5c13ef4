import { Modal, Text } from '@mantine/core';
import { useChange, useGet } from '../../api/hooks';
import { touches } from '../../api/volumes';
import { ConfirmDialog } from '../ConfirmDialog';
import { ProblemNote } from '../ProblemNote';
import { told } from '../told';

/** Offers the confirmation only together with a current list of the affected roles. */
export function VolumeMaintenanceDialog({ role, onClose }: { role: string; onClose: () => void }) {
  const params = { role };
  const preview = useGet('/shared-volumes/{role}/maintenance', params, 2_000);
  const start = useChange('POST /shared-volumes/{role}/maintenance', touches);
  const title = `Start maintenance of ${role}`;
  const current = preview.isFetchedAfterMount && !preview.error ? preview.data : undefined;
  if (!current) {
    return (
      <Modal opened onClose={onClose} size="lg" title={<Text fw={600}>{title}</Text>}>
        <ProblemNote error={preview.error} />
        {!preview.error && <Text size="sm">Finding the affected roles…</Text>}
      </Modal>
    );
  }

  const confirm = async () => told(await start.mutateAsync({ params }), `${role} is entering maintenance mode.`);
  return (
    <ConfirmDialog title={title} verb="Restrict access" danger onConfirm={confirm} onClose={onClose}>
      <Text size="sm">
        The volume is unmounted on every node except {current.attachedNode}. Programs that have files open there get
        errors.
      </Text>
      {current.affected.length === 0 && <Text size="sm">No role is affected.</Text>}
      {current.affected.map((one) => (
        <Text key={`${one.role}@${one.node}`} size="sm" fw={600}>
          {one.movesTo
            ? `Role ${one.role} moves from ${one.node} to ${one.movesTo}.`
            : `Role ${one.role} stops on ${one.node} until maintenance ends.`}
        </Text>
      ))}
    </ConfirmDialog>
  );
}
