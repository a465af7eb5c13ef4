import { Button, Group, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../../api/acts';
import { useCan } from '../../api/features';
import { useChange } from '../../api/hooks';
import type { HeldChange, SyncInfo } from '../../api/syncs';
import { ConfirmDialog } from '../ConfirmDialog';
import { told } from '../told';
import { FileName } from './FileList';
import { touches } from './SyncActions';
import { number } from './syncText';

const confirms = 'POST /syncs/{sync}/confirm';
const rejects = 'POST /syncs/{sync}/reject';

/** The changes that the brake holds, with the choice to apply or reject them. */
export function SyncBrake({ sync, held }: { sync: SyncInfo; held: HeldChange }) {
  const can = useCan();
  // A dialog decides on what it showed when it opened. The service refuses if the changes have grown since.
  const [open, setOpen] = useState<Pick<DialogProps, 'route' | 'held'> | null>(null);
  const rest = held.deletions + held.overwrites - held.paths.length;
  return (
    <Stack component="section" aria-label="Held changes" className="note tone-bad" gap="xs">
      <Text fw={600}>{held.message}</Text>
      <Text size="sm">
        The brake stopped these changes from {held.source}. Check that endpoint before you decide.
        {!held.canReject &&
          ` ${held.alternative ?? 'This hold cannot be rejected: mount the right disk, correct the path, or confirm.'}`}
      </Text>
      {held.paths.length > 0 && (
        <ul style={{ margin: 0, paddingLeft: 20, columnWidth: '18rem', columnGap: 32 }}>
          {held.paths.map((path, index) => (
            <li key={index}>
              <FileName path={path} />
            </li>
          ))}
          {rest > 0 && <li>and {number(rest)} more</li>}
        </ul>
      )}
      {can(confirms) && sync.state !== 'syncing' && (
        <Group gap="xs">
          {held.canReject && (
            <Button variant="default" onClick={() => setOpen({ route: rejects, held })}>
              Reject…
            </Button>
          )}
          <Button color="red.8" onClick={() => setOpen({ route: confirms, held })}>
            Confirm…
          </Button>
        </Group>
      )}
      {open && <DecisionDialog sync={sync} {...open} onClose={() => setOpen(null)} />}
    </Stack>
  );
}

interface DialogProps {
  sync: SyncInfo;
  route: typeof confirms | typeof rejects;
  held: HeldChange;
  onClose: () => void;
}

function DecisionDialog({ sync, route, held, onClose }: DialogProps) {
  const decide = useChange(route, touches);
  const secondPerson = useSecondPerson()(route);
  const applies = route === confirms;
  const rejection =
    sync.rule === 'multi-way'
      ? `The files are restored at ${held.source} from the other endpoints.`
      : `The destinations keep their files. Nothing is restored at ${held.source}.`;
  const submit = async (reason: string) =>
    told(await decide.mutateAsync({ params: { sync: sync.name }, body: { id: held.id }, reason }), 'Done.');
  return (
    <ConfirmDialog
      title={`${applies ? 'Confirm' : 'Reject'} the held changes of ${sync.name}`}
      verb={applies ? 'Apply changes' : 'Reject changes'}
      typed={applies ? sync.name : undefined}
      secondPerson={secondPerson}
      onConfirm={submit}
      onClose={onClose}
    >
      <Text size="sm" fw={600}>
        {held.message}
      </Text>
      <Text size="sm">
        {applies ? 'The files can be restored only as long as the sync keeps versions.' : rejection}
      </Text>
    </ConfirmDialog>
  );
}
