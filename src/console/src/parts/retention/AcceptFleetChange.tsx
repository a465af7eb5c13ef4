import { Button, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import { useDryRun } from '../../api/useDryRun';
import { PreviewDialog } from '../PreviewDialog';

const route = 'POST /fleet/machines/{name}/accept-change';
const touches = ['/coverage', '/overview', '/fleet'];

/** Accepts the change that made a fleet machine's backups suspect, after counting what then expires. */
export function AcceptFleetChange({ name }: { name: string }) {
  const can = useCan();
  const [isOpen, setOpen] = useState(false);
  if (!can(route)) return null;
  return (
    <>
      <Button size="compact-xs" variant="default" onClick={() => setOpen(true)}>
        Accept the change…
      </Button>
      {isOpen && <AcceptDialog name={name} onClose={() => setOpen(false)} />}
    </>
  );
}

function AcceptDialog({ name, onClose }: { name: string; onClose: () => void }) {
  const preview = useDryRun('GET /fleet/machines/{name}', { params: { name } });
  return (
    <PreviewDialog
      title={`Accept the change on ${name}`}
      verb="Accept"
      input={preview.data ? { params: { name } } : null}
      {...{ route, preview, touches, onClose }}
    >
      {preview.data && (
        <Text size="sm">
          Retention will no longer keep the snapshots from before the change. The next prune removes{' '}
          {preview.data.keptBySuspicion ?? 0} of them from the fleet server. Off-site vaults follow their own rules.
        </Text>
      )}
    </PreviewDialog>
  );
}
