import { Alert, Button, Group, Stack, Text, ThemeIcon } from '@mantine/core';
import { useLocalStorage } from '@mantine/hooks';
import { useEffect, useState, type ReactNode } from 'react';
import { path, withQuery } from '../api/client';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { SnapshotRow } from '../api/management';
import { BackUpNow } from './BackUpNow';
import { State } from './Badge';
import { OperationLink } from './ConsoleLink';
import { moment, some } from './format';
import { Panel } from './Panel';
import { RecoverySheetButton } from './RecoverySheet';
import { go, Link } from './router';
import { useHomeDirectory } from './useHomeDirectory';
import { newVault, VaultDialog } from './VaultDialog';

const pollMs = 2_000;

/** Leads an administrator from a cluster without backups to a restored file. It stays until it is hidden. */
export function FirstRun() {
  const can = useCan();
  const [state, setState] = useLocalStorage<'new' | 'started' | 'hidden'>({
    key: 'holdfast.first-run',
    defaultValue: 'new',
    getInitialValueInEffect: false,
  });
  const applies = state !== 'hidden' && can('PUT /vaults/{name}') && can('PUT /policies/{name}');
  const policies = useList(applies ? '/policies' : null);
  const snapshots = useList(applies ? '/snapshots' : null, { limit: 1 });
  const isEmpty =
    applies && [policies, snapshots].every((list) => !list.pending && !list.error && list.items.length === 0);
  useEffect(() => {
    if (isEmpty && state === 'new') setState('started');
  }, [isEmpty, state, setState]);
  if (!applies || state !== 'started') return null;
  return (
    <Panel
      title="Get started"
      actions={
        <Button variant="subtle" color="gray" onClick={() => setState('hidden')}>
          Hide
        </Button>
      }
    >
      <Steps />
      <Text size="sm" c="dimmed" mt="md">
        To keep a service running, <Link to="/new-role">create a role</Link>.
      </Text>
    </Panel>
  );
}

function Steps() {
  const vaults = useList('/vaults');
  const policy = useList('/policies').items.find((one) => one.things.length > 0);
  const snapshot = useList('/snapshots', { limit: 1 }, policy && pollMs).items.find(
    (row) => row.status !== 'forgotten',
  );
  const run = useList(policy && !snapshot ? '/operations' : null, { policy: policy?.name, limit: 1 }, pollMs).items[0];
  const restored =
    useList(snapshot ? '/operations' : null, { kind: 'restore', state: 'completed', limit: 1 }).items.length > 0;
  const [adding, setAdding] = useState(false);
  const home = useHomeDirectory();
  const firstVault = home ? { ...newVault, location: `${home}/holdfast-vault` } : newVault;
  const hasVault = vaults.items.length > 0;
  const unsaved = vaults.items.find((vault) => vault.sheetUnsaved);
  const restore =
    snapshot &&
    withQuery(path`/restore/${snapshot.vault}/${snapshot.id}`, {
      node: snapshot.node,
      path: snapshot.paths.length === 1 ? snapshot.paths[0] : null,
    });
  return (
    <>
      <Stack gap="sm" role="list">
        <Step
          number={1}
          done={hasVault && !unsaved}
          title="Create a vault"
          text="It stores your backups, encrypted. Save its recovery sheet."
        >
          {!hasVault && !vaults.pending && <Button onClick={() => setAdding(true)}>Create vault…</Button>}
          {unsaved && <RecoverySheetButton vault={unsaved.name} primary />}
        </Step>
        <Step
          number={2}
          done={policy !== undefined}
          title="Choose what to back up"
          text="A policy names directories, volumes or databases, and a schedule."
        >
          {hasVault && !policy && <Button onClick={() => go('/new-policy?first=true')}>Create policy…</Button>}
        </Step>
        <Step
          number={3}
          done={snapshot !== undefined}
          title="Run the first backup"
          text={(!snapshot && run?.reason) || 'You need not wait for the schedule.'}
        >
          {!snapshot && run && (
            <>
              <State of={run.status} />
              <OperationLink id={run.id}>Details</OperationLink>
            </>
          )}
          {policy && !snapshot && run?.state !== 'running' && <BackUpNow policy={policy} />}
        </Step>
        <Step number={4} done={restored} title="Restore a file" text="Test the backup before you need it.">
          {restore && (
            <Button variant={restored ? 'default' : 'filled'} onClick={() => go(restore)}>
              Restore files…
            </Button>
          )}
        </Step>
      </Stack>
      {snapshot && <Outcome snapshot={snapshot} />}
      {adding && <VaultDialog vault={firstVault} suggestedName="backups" onClose={() => setAdding(false)} />}
    </>
  );
}

/** Claims only what the snapshot and its vault show. */
function Outcome({ snapshot }: { snapshot: SnapshotRow }) {
  const vault = useList('/vaults', {}, pollMs).items.find(({ name, location }) =>
    [name, location].includes(snapshot.vault),
  );
  if (vault?.status !== 'reachable') return null;
  const verb = snapshot.paths.length > 1 ? 'are' : 'is';
  const title = `${some(snapshot.paths, 2)} ${verb} ${snapshot.lacksData ? 'only partly ' : ''}backed up`;
  return (
    <Alert role="status" mt="md" color={snapshot.lacksData ? 'yellow' : 'green'} style={{ overflowWrap: 'anywhere' }}>
      <Text size="sm" fw={600}>
        {title}
      </Text>
      <Text size="sm">
        The backup of {moment(snapshot.taken)} is in vault {vault.name}.{' '}
        {vault.location.startsWith('/') && (
          <>
            That vault is a directory, so it can be lost with its machine. Next, keep a copy on another machine:{' '}
            <Link to="/vaults">add a vault</Link> on a server or in S3, and select it in{' '}
            <Link to="/policies">your policy</Link> too.{' '}
          </>
        )}
        <Link to="/items">Items</Link> lists what is still at risk.
      </Text>
    </Alert>
  );
}

interface StepProps {
  number: number;
  done: boolean;
  title: string;
  text: string;
  children: ReactNode;
}

function Step({ number, done, title, text, children }: StepProps) {
  return (
    <Group role="listitem" gap="sm">
      <ThemeIcon
        radius="xl"
        variant={done ? 'filled' : 'default'}
        role="img"
        aria-label={done ? 'Done' : `Step ${number}`}
      >
        {done ? '✓' : number}
      </ThemeIcon>
      <div style={{ flex: '1 1 200px' }}>
        <Text size="sm" fw={600}>
          {title}
        </Text>
        <Text size="xs" c="dimmed">
          {text}
        </Text>
      </div>
      {children}
    </Group>
  );
}
