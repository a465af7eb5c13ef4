import { Alert, Button, Group, Radio, Select, Stack, Stepper, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { DatabaseInVault } from '../api/management';
import { useDraft } from '../parts/drafts';
import { bytes, moment } from '../parts/format';
import { FolderInput } from '../parts/FolderInput';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { RestoreNode, RestoreRehearsal } from '../parts/RestoreRehearsal';
import { StartRecoveryDialog } from '../parts/StartRecoveryDialog';
import { emptyDraft, isPlaced, isTimeline, keyOf, wantedOf, type DatabaseDraft } from './databaseDraft';

interface StepProps {
  databases: DatabaseInVault[];
  draft: DatabaseDraft;
  onChange: (draft: DatabaseDraft) => void;
}

/** Brings a database back: which and to what point, where to, what it would be made of, go. */
export function RestoreDatabase({ vault }: { vault: string }) {
  const found = useList('/databases', { vault });
  const [step, setStep] = useState(0);
  const [draft, setDraft, clear] = useDraft<DatabaseDraft>(`restore-database.${vault}`, emptyDraft);
  const wanted = wantedOf(draft, found.items);
  const ready = [true, wanted !== null, wanted !== null && isPlaced(draft)];
  const [instant, setInstant] = useState(false);
  const offersInstant = useCan()('POST /recoveries') && !draft.dump && found.items.some(item => keyOf(item) === draft.key && item.engine === 'postgresql');
  const reach = (to: number) => { if (ready[to]) setStep(to); };
  return (
    <PageFrame title="Restore a database" trail={[{ to: '/vaults', text: 'Vaults' }]} lead={`From vault ${vault}. Nothing is written before the last step, and an existing database is never overwritten.`}>
      <Panel title="Restore">
        <Stepper active={step} onStepClick={reach} size="xs" mb="md">
          <Stepper.Step label="Source" description={wanted?.name} />
          <Stepper.Step label="Destination" />
          <Stepper.Step label="Dry run" />
        </Stepper>
        <ProblemNote error={found.error} />
        {!found.pending && !found.error && found.items.length === 0 && <Text size="sm">This vault has no database backups.</Text>}
        {step === 0 && found.items.length > 0 && <What databases={found.items} draft={draft} onChange={setDraft} />}
        {step === 1 && <Where databases={found.items} draft={draft} onChange={setDraft} />}
        {step === 2 && wanted && (
          <RestoreRehearsal request={{ vault, database: wanted, target: draft.target, node: draft.node }} done={clear}
            facts={[['Database', wanted.only ? `${wanted.only} of ${wanted.name}` : wanted.name], ['Recovery target', asOf(draft, found.items)], ['Node', draft.node], ['Destination', draft.target]]} />
        )}
        <Group justify="flex-end" gap="xs" mt="md">
          {step > 0 && <Button variant="default" onClick={() => setStep(step - 1)}>Back</Button>}
          {step > 0 && offersInstant && <Button variant="default" disabled={!wanted} onClick={() => setInstant(true)}>Instant restore…</Button>}
          {step < 2 && <Button disabled={!ready[step + 1]} onClick={() => setStep(step + 1)}>Next</Button>}
        </Group>
      </Panel>
      {instant && wanted && <StartRecoveryDialog kind="instantRestore" source={{ vault, database: wanted }} initial={{ node: draft.node, target: draft.target }} onClose={() => setInstant(false)} />}
    </PageFrame>
  );
}

function asOf(draft: DatabaseDraft, databases: DatabaseInVault[]): string {
  if (draft.point === 'time') return moment(draft.time, true);
  const base = databases.flatMap(database => database.bases).find(item => item.snapshot === draft.base);
  return draft.point === 'base' ? `the end of the backup of ${moment(base?.taken, true)}` : 'the latest state in the vault';
}

function What({ databases, draft, onChange }: StepProps) {
  const chosen = databases.find(item => keyOf(item) === draft.key);
  const choose = (key: string | null) => onChange({ ...draft, key: key ?? '', base: '', point: 'latest', timeline: '', untilSnapshot: '', replaceSource: false });
  return (
    <Stack gap="sm" maw={560}>
      <Select label="Database" required value={draft.key || null} onChange={choose} data={databases.map(item => ({ value: keyOf(item), label: `${item.name} (${item.engine}, last backup ${moment(item.latest)})` }))} />
      {chosen && (
        <Radio.Group label="Recovery target" value={draft.point} onChange={point => onChange({ ...draft, point: point as DatabaseDraft['point'] })}>
          <Stack gap={6} mt={6}>
            <Radio value="latest" label="The latest state" description={`The newest backup is from ${moment(chosen.latest, true)}.`} />
            {chosen.anyPoint && <Radio value="time" label="A point in time" description={`Any time after the oldest base backup, which started ${moment(chosen.bases.at(-1)?.taken, true)}.`} />}
            {chosen.bases.length > 0 && <Radio value="base" label="The end of a base backup" />}
          </Stack>
        </Radio.Group>
      )}
      {draft.point === 'time' && chosen?.walGaps?.map(gap => <Alert key={gap} color="yellow" variant="light">{gap}</Alert>)}
      {chosen && draft.point === 'time' && <TextInput type="datetime-local" step={1} label="Target time" description="In this browser’s time zone." required value={draft.time} onChange={event => onChange({ ...draft, time: event.currentTarget.value })} />}
      {chosen && draft.point === 'base' && (
        <Select label="Base backup" required value={draft.base || null} onChange={base => onChange({ ...draft, base: base ?? '' })} data={chosen.bases.map(base => ({ value: base.snapshot, label: `${moment(base.taken, true)}, ${bytes(base.bytes)}, consistency ${base.consistency}` }))} />
      )}
      {chosen?.anyPoint && (
        <TextInput label="Timeline" description="Needed only if the dry run reports diverged timelines." inputMode="numeric"
          value={draft.timeline ?? ''} error={draft.timeline && !isTimeline(draft.timeline) ? 'Enter a positive number.' : undefined}
          onChange={event => onChange({ ...draft, timeline: event.currentTarget.value.trim() })} />
      )}
      {draft.timeline && (
        <TextInput label="Until snapshot" description="Needed only if the dry run reports that two servers wrote this timeline."
          value={draft.untilSnapshot ?? ''} spellCheck={false}
          onChange={event => onChange({ ...draft, untilSnapshot: event.currentTarget.value.trim() })} />
      )}
    </Stack>
  );
}

function Where({ draft, onChange }: StepProps) {
  return (
    <Stack gap="sm" maw={560}>
      <RestoreNode value={draft.node} onChange={node => onChange({ ...draft, node })} />
      <Radio.Group label="Restore as" value={draft.dump ? 'dump' : draft.replaceSource ? 'replacement' : 'copy'}
        onChange={value => onChange({ ...draft, dump: value === 'dump', replaceSource: value === 'replacement' })}>
        <Stack gap={6} mt={6}>
          <Radio value="copy" label="An isolated copy" description="For drills and inspection. It adds nothing to the source’s backups." />
          <Radio value="replacement" label="A replacement for the source" description="It continues the source’s backups. Stop the source before you start it." />
          <Radio value="dump" label="A dump of one database" description="Uses a temporary server, which needs space for all databases in /var/tmp." />
        </Stack>
      </Radio.Group>
      {draft.dump && (
        <>
          <TextInput label="Database to dump" required value={draft.only} onChange={event => onChange({ ...draft, only: event.currentTarget.value })} spellCheck={false} />
          <TextInput label="Tables" description="Comma-separated. Leave empty for all tables." value={draft.tables} onChange={event => onChange({ ...draft, tables: event.currentTarget.value })} spellCheck={false} />
        </>
      )}
      <FolderInput label={draft.dump ? 'File' : 'Directory'} node={draft.node} required description={draft.dump ? 'Must not exist yet.' : 'Must be empty or not exist yet.'} placeholder={draft.dump ? '/srv/shop.sql' : '/srv/restored'} value={draft.target}
        error={draft.target !== '' && (!draft.target.startsWith('/') || draft.target === '/') ? 'Enter an absolute path other than /.' : undefined} onChange={target => onChange({ ...draft, target })} />
    </Stack>
  );
}
