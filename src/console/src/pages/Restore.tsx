import { Anchor, Breadcrumbs, Button, Checkbox, Group, Radio, SegmentedControl, Stack, Stepper, Text } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useGet, usePaged } from '../api/hooks';
import type { FileEntry } from '../api/management';
import { DataTable } from '../parts/DataTable';
import { Download, downloads } from '../parts/Download';
import { FolderInput } from '../parts/FolderInput';
import { bytes, count, moment } from '../parts/format';
import { insideFields, insideParameters, readInside, type InsideQuery } from '../parts/insideOptions';
import { InsideOptionsForm } from '../parts/InsideOptionsForm';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { RestoreNode, RestoreRehearsal } from '../parts/RestoreRehearsal';
import { go, setQuery, usePlace } from '../parts/router';
import { StartRecoveryDialog, useProposedNode } from '../parts/StartRecoveryDialog';
import { useDraft } from '../parts/drafts';
import { below, folderOf, isFolder, joinPath, toggled } from './paths';

interface Choice {
  paths: string[];
  inPlace: boolean;
  target: string;
  node: string;
}

/** Brings something back: what, where to, what would change, go. */
export function Restore({ vault, snapshot }: { vault: string; snapshot: string }) {
  const inside = readInside(usePlace().query);
  return <Steps key={JSON.stringify(inside)} vault={vault} snapshot={snapshot} inside={inside} />;
}

function Steps({ vault, snapshot, inside }: { vault: string; snapshot: string; inside: InsideQuery | null }) {
  const [step, setStep] = useState(0);
  const [instant, setInstant] = useState(false);
  const [draft, setChoice, clear] = useDraft<Choice>(`restore.${vault}.${snapshot}${inside ? '.inside' : ''}`, { paths: [], inPlace: false, target: '', node: '' });
  const proposed = useProposedNode(usePlace().query.get('node') ?? '');
  const choice = { ...draft, node: draft.node || proposed };
  const can = useCan();
  const kind = useGet(can('GET /snapshots/{id}/kind') ? '/snapshots/{id}/kind' : null, { id: snapshot, vault }).data?.kind;
  const placed = choice.node !== '' && (choice.inPlace || choice.target.startsWith('/'));
  return (
    <PageFrame title={`Restore from ${snapshot.slice(0, 8)}`} trail={[{ to: '/snapshots', text: 'Snapshots' }]} lead={`Snapshot in vault ${vault}. Nothing is written before the last step.`}
      actions={<>
        {kind === 'files' && can('POST /recoveries') && <Button variant="default" onClick={() => setInstant(true)}>Instant restore…</Button>}
        {can('GET /databases') && <Button variant="default" onClick={() => go(path`/restore-database/${vault}`)}>Restore a database…</Button>}
      </>}>
      {instant && (
        <StartRecoveryDialog kind="instantRestore" source={{ vault, snapshot }} onClose={() => setInstant(false)}
          initial={{ node: choice.node, target: choice.target, directory: choice.paths.length === 1 ? choice.paths[0] : '' }} />
      )}
      <Panel title="Restore">
        <Stepper active={step} onStepClick={to => { if (to < 1 || choice.paths.length > 0) setStep(to === 2 && !placed ? 1 : to); }} size="xs" mb="md">
          <Stepper.Step label="Source" description={choice.paths.length > 0 ? count(choice.paths.length, 'item') : undefined} />
          <Stepper.Step label="Destination" />
          <Stepper.Step label="Dry run" />
        </Stepper>
        {step === 0 && (kind === 'image' || inside) && (
          <SegmentedControl mb="sm" aria-label="What to restore" value={String(inside !== null)} onChange={value => setQuery({ inside: value === 'true' ? value : null })}
            data={[{ value: 'false', label: 'The whole image' }, { value: 'true', label: 'Files inside the image' }]} />
        )}
        {step === 0 && inside && <InsideOptionsForm value={inside} />}
        {step === 0 && <Browse vault={vault} snapshot={snapshot} inside={inside} chosen={choice.paths} onChange={paths => setChoice({ ...choice, paths })} />}
        {step === 1 && <Where choice={choice} inside={inside !== null} onChange={setChoice} />}
        {step === 2 && (
          <RestoreRehearsal request={{ vault, snapshot, paths: choice.paths, target: choice.inPlace ? '/' : choice.target, node: choice.node, ...insideFields(inside) }} overwrites={choice.inPlace} done={clear}
            facts={[['Files', choice.paths.join(', ')], ['Node', choice.node], ['Destination', choice.inPlace ? 'Original location' : choice.target]]} />
        )}
        <Group justify="flex-end" gap="xs" mt="md">
          {step > 0 && <Button variant="default" onClick={() => setStep(step - 1)}>Back</Button>}
          {step < 2 && <Button disabled={step === 0 ? choice.paths.length === 0 : !placed} onClick={() => setStep(step + 1)}>Next</Button>}
        </Group>
      </Panel>
    </PageFrame>
  );
}

function Browse({ vault, snapshot, inside, chosen, onChange }: { vault: string; snapshot: string; inside: InsideQuery | null; chosen: string[]; onChange: (paths: string[]) => void }) {
  const [folder, setFolder] = useState(usePlace().query.get('path') ?? '/');
  const files = usePaged('/snapshots/{id}/files', row => row.name, { id: snapshot, vault, path: folder, ...insideParameters(inside) }, 500);
  const steps = folder.split('/').filter(Boolean);
  const can = useCan();
  return (
    <Stack gap="xs">
      <Breadcrumbs aria-label="Current directory">
        <Anchor component="button" type="button" size="sm" onClick={() => setFolder('/')}>Root</Anchor>
        {steps.map((step, i) => <Anchor key={i} component="button" type="button" size="sm" onClick={() => setFolder(`/${steps.slice(0, i + 1).join('/')}`)}>{step}</Anchor>)}
      </Breadcrumbs>
      <div className="panel">
        <DataTable<FileEntry> label={`Files in ${folder}`} rows={files.items} error={files.error} pending={files.pending} more={files.more} loadingMore={files.loadingMore} rowKey={row => row.name} empty="This directory is empty." columns={[
          { title: 'Select', look: 'tight', cell: row => {
            const full = joinPath(folder, row.name);
            const implied = chosen.some(other => other !== full && below(full, other));
            return <Checkbox size="xs" aria-label={`Restore ${row.name}`} checked={implied || chosen.includes(full)} disabled={implied || Boolean(row.problem)} onChange={() => onChange(toggled(chosen, full))} />;
          } },
          { title: 'Name', cell: row => (row.problem ? <>{row.name} <Text span size="sm" c="var(--warn)">Cannot be read. {row.problem}</Text></> : isFolder(row.kind) ? <Anchor component="button" type="button" size="sm" onClick={() => setFolder(joinPath(folder, row.name))}>{row.name}/</Anchor> : row.name) },
          { title: 'Size', cell: row => (isFolder(row.kind) ? '' : bytes(row.size)), look: 'right' },
          { title: 'Modified', cell: row => moment(row.modified), look: 'tight' },
          { title: 'Owner', cell: row => row.owner ?? '–' },
          { title: 'Mode', cell: row => <span className="mono">{row.mode ?? '–'}</span>, look: 'tight' },
          { title: '', when: can(downloads), cell: row => !row.problem && (isFolder(row.kind) || row.kind === 'file') && <Download vault={vault} snapshot={snapshot} inside={inside} path={joinPath(folder, row.name) + (isFolder(row.kind) ? '/' : '')} name={row.name} /> },
        ]} />
      </div>
      {chosen.length > 0 && (
        <div>
          <Text size="sm" fw={600}>Selected</Text>
          {chosen.map(item => <Group key={item} gap={6}><span className="mono">{item}</span><Button size="compact-xs" variant="default" aria-label={`Do not restore ${item}`} onClick={() => onChange(chosen.filter(other => other !== item))}>Remove</Button><Text size="xs" c="dimmed">{folderOf(item)}</Text></Group>)}
        </div>
      )}
    </Stack>
  );
}

function Where({ choice, inside, onChange }: { choice: Choice; inside: boolean; onChange: (choice: Choice) => void }) {
  return (
    <Stack gap="sm" maw={560}>
      <RestoreNode value={choice.node} onChange={node => onChange({ ...choice, node })} />
      <Radio.Group label="Restore to" value={choice.inPlace ? 'place' : 'folder'} onChange={value => onChange({ ...choice, inPlace: value === 'place' })}>
        <Stack gap={6} mt={6}>
          <Radio value="folder" label="A separate directory" description="You are asked before any existing file is overwritten." />
          {!inside && <Radio value="place" label="Original location" description="Files that differ are overwritten. The dry run lists them." />}
        </Stack>
      </Radio.Group>
      {!choice.inPlace && <FolderInput label="Directory" required placeholder="/srv/restored" node={choice.node} value={choice.target} error={choice.target !== '' && !choice.target.startsWith('/') ? 'Enter an absolute path.' : undefined} onChange={target => onChange({ ...choice, target })} />}
    </Stack>
  );
}
