import { Button, List, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import { useDryRun } from '../../api/useDryRun';
import { PreviewDialog } from '../PreviewDialog';

const route = 'POST /vaults/{name}/accept-loss';
const touches = ['/coverage', '/overview', '/policies'];
const maxListed = 20;

/** Gives up the restore points that have vanished from a vault, after listing them. */
export function AcceptLoss({ vault }: { vault: string }) {
  const can = useCan();
  const [isOpen, setOpen] = useState(false);
  if (!can(route)) return null;
  return (
    <>
      <Button size="compact-xs" variant="default" onClick={() => setOpen(true)}>
        Accept the loss…
      </Button>
      {isOpen && <AcceptLossDialog name={vault} onClose={() => setOpen(false)} />}
    </>
  );
}

function AcceptLossDialog({ name, onClose }: { name: string; onClose: () => void }) {
  const preview = useDryRun(route, { params: { name, dryRun: true }, body: {} });
  const effects = preview.data?.effects ?? [];
  const body = { noticedUntil: preview.data?.noticedUntil ?? null };
  return (
    <PreviewDialog
      title={`Accept the loss in vault ${name}`}
      verb="Accept"
      input={effects.length > 0 ? { params: { name }, body } : null}
      {...{ route, preview, touches, onClose }}
    >
      <Text size="sm">{preview.data?.message}</Text>
      <List size="sm">
        {effects.slice(0, maxListed).map((effect) => (
          <List.Item key={effect}>{effect}</List.Item>
        ))}
        {effects.length > maxListed && <List.Item>{effects.length - maxListed} more.</List.Item>}
      </List>
    </PreviewDialog>
  );
}
