import { Button, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import { useDryRun } from '../../api/useDryRun';
import { PreviewDialog } from '../PreviewDialog';

const route = 'POST /vaults/{name}/accept-change';
const touches = ['/coverage', '/overview', '/snapshots'];

interface Props {
  item: string;
  snapshot: { vault: string; id: string };
}

/** Accepts the change that made an item's backups suspect, after a preview of what then expires. */
export function AcceptChange(props: Props) {
  const can = useCan();
  const [isOpen, setOpen] = useState(false);
  if (!can(route)) return null;
  return (
    <>
      <Button size="compact-xs" variant="default" onClick={() => setOpen(true)}>
        Accept the change…
      </Button>
      {isOpen && <AcceptChangeDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function AcceptChangeDialog({ item, snapshot: { vault: name, id }, onClose }: Props & { onClose: () => void }) {
  const body = { snapshot: id };
  const preview = useDryRun(route, { params: { name, dryRun: true }, body });
  return (
    <PreviewDialog
      title={`Accept the change of ${item}`}
      verb="Accept"
      input={preview.data ? { params: { name }, body } : null}
      {...{ route, preview, touches, onClose }}
    >
      <Text size="sm">Retention will no longer keep the snapshots from before the change. {preview.data?.message}</Text>
    </PreviewDialog>
  );
}
