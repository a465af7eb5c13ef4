import { Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useChange } from '../api/hooks';
import type { AlertRow } from '../api/management';
import { ConfirmDialog } from '../parts/ConfirmDialog';
import { tell } from '../parts/toasts';

/** Says that somebody takes care of it: nobody further is told. */
export function AcknowledgeDialog({ alert, onClose }: { alert: AlertRow; onClose: () => void }) {
  const [comment, setComment] = useState('');
  const change = useChange('POST /alerts/{id}/acknowledge', ['/alerts', '/overview']);
  const acknowledge = async () => {
    await change.mutateAsync({ params: { id: alert.id }, body: { comment: comment || null } });
    tell(`${alert.subject}: acknowledged.`);
  };
  return (
    <ConfirmDialog title="Acknowledge" verb="Acknowledge" onConfirm={acknowledge} onClose={onClose}>
      <Text size="sm">{alert.sentence} Acknowledging the alert stops its escalation.</Text>
      <TextInput label="Comment" value={comment} onChange={event => setComment(event.currentTarget.value)} data-autofocus />
    </ConfirmDialog>
  );
}
