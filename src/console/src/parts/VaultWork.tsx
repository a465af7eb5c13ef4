import { Button, Checkbox, Group, Modal, MultiSelect, Radio, Select, Stack, Text, TextInput } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { executed, useSecondPerson } from '../api/acts';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useChange, useList } from '../api/hooks';
import type { JudgedSnapshot, VaultWorkAnswer } from '../api/management';
import type { Body, Input } from '../api/routes';
import { State } from './Badge';
import { Consistency } from './Consistency';
import { DamagedSnapshots } from './DamagedSnapshots';
import { DataTable } from './DataTable';
import { Facts } from './Facts';
import { figure, moment, words } from './format';
import { ProblemNote } from './ProblemNote';
import { go } from './router';
import { told } from './told';

type Work = 'check' | 'prune' | 'forget' | 'empty-trash' | 'copy' | 'repair';

const names: Record<Work, string> = { check: 'Check…', prune: 'Prune…', forget: 'Apply retention…',
  'empty-trash': 'Empty trash…', copy: 'Copy from a vault…', repair: 'Repair…' };
const dialogs: Record<Work, (props: { vault: string; onClose: () => void }) => ReactNode> =
    { check: CheckDialog, prune: PruneDialog, forget: ForgetDialog,
  'empty-trash': EmptyTrashDialog, copy: CopyDialog, repair: RepairDialog };

/** What keeps a vault in order and takes its time: each is a job of its own, whose run is shown when it began. */
export function VaultWork({ vault }: { vault: string }) {
  const can = useCan();
  const [asked, setAsked] = useState<Work | null>(null);
  const offered = (Object.keys(names) as Work[]).filter(work => can(`POST /vaults/{name}/${work}`));
  const Dialog = asked && dialogs[asked];
  return (
    <>
      {offered.map(work => <Button key={work} size="xs" variant="default" onClick={() => setAsked(work)}>{names[work]}</Button>)}
      {Dialog && <Dialog vault={vault} onClose={() => setAsked(null)} />}
    </>
  );
}

type WorkRoute<W extends Work | 'seed'> = `POST /vaults/{name}/${W}`;

interface Props<W extends Work | 'seed'> {
  vault: string;
  /** The end of the request's path. */
  what: W;
  title: string;
  verb: string;
  /** Null while something is missing. */
  body: NoInfer<Body<WorkRoute<W>>> | null;
  /** It has to be seen what it would do before it is done. */
  rehearsed?: boolean;
  danger?: boolean;
  children: ReactNode;
  onClose: () => void;
}

function WorkDialog<W extends Work | 'seed'>({ vault, what, title, verb, body, rehearsed, danger, children, onClose }: Props<W>) {
  const needs: WorkRoute<Work | 'seed'> = `POST /vaults/{name}/${what}`;
  const secondPerson = useSecondPerson()(needs);
  const [reason, setReason] = useState('');
  // What was looked at counts for exactly that: a rule changed afterwards has to be looked at again.
  const [seen, setSeen] = useState<string | null>(null);
  const dry = useChange(needs);
  const real = useChange(needs, ['/operations', '/jobs']);
  const request = (more?: { dryRun: true }) => ({ params: { name: vault }, body: { ...(body as object), ...more } }) as Input<typeof needs>;
  const current = JSON.stringify(body);
  const rehearse = () => dry.mutateAsync(request({ dryRun: true })).then(() => setSeen(current), () => setSeen(null));
  const begin = async () => {
    const answer = await real.mutateAsync({ ...request(), reason: reason.trim() });
    onClose();
    const started = executed(answer);
    if (!told(answer, started?.reason ?? '')) return go('/approvals');
    if (started?.operation) go(path`/operations/${started.operation}`);
  };
  const preview = executed(dry.data);
  const isSeen = seen === current;
  return (
    <Modal opened onClose={onClose} size="xl" title={<Text fw={600}>{title}</Text>}>
      <form onSubmit={event => { event.preventDefault(); if (body && (!rehearsed || isSeen)) void begin().catch(() => undefined); }}>
        <Stack gap="sm">
          {children}
          <div aria-live="polite">{isSeen && preview && <Preview of={preview} />}</div>
          {secondPerson && <TextInput label="Reason for the request" description="This action runs only after a second administrator approves it." value={reason} maxLength={400} onChange={event => setReason(event.currentTarget.value)} autoComplete="off" />}
          <ProblemNote error={real.error ?? dry.error} />
          <Group justify="flex-end" gap="xs">
            <Button variant="default" onClick={onClose}>Cancel</Button>
            {rehearsed && <Button variant="default" disabled={!body} loading={dry.isPending} onClick={() => void rehearse()}>Dry run</Button>}
            <Button type="submit" color={danger ? 'red.8' : undefined} disabled={!body || (rehearsed && !isSeen)} loading={real.isPending}>{secondPerson ? `Request approval: ${verb}` : verb}</Button>
          </Group>
        </Stack>
      </form>
    </Modal>
  );
}

function Preview({ of }: { of: VaultWorkAnswer }) {
  return (
    <div className="panel">
      <div className="inside"><Text size="sm">{of.reason}</Text></div>
      {of.snapshots && (
        <DataTable<JudgedSnapshot> label="Retention preview" rows={of.snapshots} rowKey={row => row.id} empty="The vault has no snapshots." columns={[
          { title: 'Action', cell: row => <State of={row.stays ? 'keep' : 'forget'} tone={row.stays ? 'ok' : 'warn'} />, look: 'tight' },
          { title: 'Created', cell: row => moment(row.taken), look: 'tight' },
          { title: 'Host', cell: row => row.host },
          { title: 'Consistency', cell: row => <Consistency of={row.consistency} safetyCopy={row.safetyCopy} />, look: 'tight' },
          { title: 'Paths', cell: row => row.paths.join(', ') },
          { title: 'Reason', cell: row => row.because.join(', ') || 'no matching rule' },
        ]} />
      )}
      {of.found && of.found.length > 0 && <div className="inside">{of.found.map(sentence => <Text key={sentence} size="sm" style={{ overflowWrap: 'anywhere' }}>{sentence}</Text>)}</div>}
      {!of.snapshots && of.figures && <div className="inside"><Facts of={Object.entries(of.figures).map(([name, value]) => [words(name), figure(name, value)])} /></div>}
    </div>
  );
}

function CheckDialog({ vault, onClose }: { vault: string; onClose: () => void }) {
  const [read, setRead] = useState('');
  return (
    <WorkDialog vault={vault} what="check" title={`Check ${vault}`} verb="Check" body={read ? { read } : {}} onClose={onClose}>
      <Text size="sm">Checks that all data referenced by snapshots exists. Data that is read is also verified against its hash.</Text>
      <Radio.Group label="Data to read" value={read} onChange={setRead}>
        <Stack gap={6} mt={6}>
          <Radio value="" label="Metadata only" description="Fastest." />
          <Radio value="10%" label="10% of the data" />
          <Radio value="100%" label="All data" description="Reads the entire vault." />
        </Stack>
      </Radio.Group>
    </WorkDialog>
  );
}

function PruneDialog({ vault, onClose }: { vault: string; onClose: () => void }) {
  const [maxUnused, setMaxUnused] = useState('5%');
  return (
    <WorkDialog vault={vault} what="prune" title={`Prune ${vault}`} verb="Prune" rehearsed body={maxUnused.trim() ? { maxUnused: maxUnused.trim() } : null} onClose={onClose}>
      <Text size="sm">Deletes data that no snapshot references. Snapshots are kept.</Text>
      <TextInput label="Maximum unused data" description="A percentage such as 5%, or a size such as 200M. Lower values take longer." value={maxUnused} onChange={event => setMaxUnused(event.currentTarget.value)} maw={300} />
    </WorkDialog>
  );
}

function EmptyTrashDialog({ vault, onClose }: { vault: string; onClose: () => void }) {
  return (
    <WorkDialog vault={vault} what="empty-trash" title={`Empty the trash of ${vault}`} verb="Delete" rehearsed danger
      body={{}} onClose={onClose}>
      <Text size="sm">Deletes expired snapshots before their undo period ends, and frees their space.</Text>
    </WorkDialog>
  );
}

const rules = ['last', 'daily', 'weekly', 'monthly', 'yearly'];

function ForgetDialog({ vault, onClose }: { vault: string; onClose: () => void }) {
  const [keep, setKeep] = useState<Record<string, string>>({});
  const [host, setHost] = useState('');
  const [delay, setDelay] = useState('7d');
  const [ignorePolicies, setIgnorePolicies] = useState(false);
  const given = Object.fromEntries(Object.entries(keep).filter(([, text]) => text.trim() !== ''));
  return (
    <WorkDialog vault={vault} what="forget" title={`Apply retention to ${vault}`} verb="Forget" rehearsed danger
      body={Object.keys(given).length > 0 ? { keep: given, host: host.trim() || null, delay, ignorePolicies } : null}
      onClose={onClose}>
      <Text size="sm">
        The rules apply to each host and set of paths. All other snapshots are forgotten unless they are on legal hold,
        or a policy keeps them.
      </Text>
      <Checkbox label="Also forget snapshots that a policy keeps" checked={ignorePolicies}
        onChange={event => setIgnorePolicies(event.currentTarget.checked)} />
      <Group gap="xs" align="flex-end">{rules.map(rule => <TextInput key={rule} label={`Keep ${rule}`} inputMode="numeric" w={110} value={keep[rule] ?? ''} onChange={event => setKeep({ ...keep, [rule]: event.currentTarget.value })} />)}</Group>
      <Group gap="xs" align="flex-end">
        <TextInput label="Host" placeholder="all hosts" value={host} onChange={event => setHost(event.currentTarget.value)} spellCheck={false} />
        <Select label="Undelete period" value={delay} onChange={value => setDelay(value ?? '7d')} data={[{ value: '7d', label: '7 days' }, { value: '30d', label: '30 days' }, { value: '1d', label: '1 day' }, { value: '0s', label: 'None (delete immediately)' }]} />
      </Group>
    </WorkDialog>
  );
}

type Part = 'all' | 'some' | 'seed';

function CopyDialog({ vault, onClose }: { vault: string; onClose: () => void }) {
  const others = useList('/vaults').items.map(other => other.name).filter(name => name !== vault);
  const [from, setFrom] = useState<string | null>(null);
  const [part, setPart] = useState<Part>('all');
  const [snapshots, setSnapshots] = useState<string[]>([]);
  const [nodes, setNodes] = useState<string[]>([]);
  const [volumes, setVolumes] = useState<string[]>([]);
  const can = useCan();
  const there = useList(from && can('GET /snapshots') ? '/snapshots' : null, { vault: from, limit: 500 }).items.filter(row => row.status !== 'forgotten');
  const choose = (name: string | null) => { setFrom(name); setSnapshots([]); setNodes([]); setVolumes([]); };
  const body = from === null || (part === 'some' && snapshots.length === 0) ? null : part === 'all' ? { from } : part === 'some' ? { from, snapshots } : { from, nodes, sharedVolumes: volumes };
  return (
    <WorkDialog vault={vault} what={part === 'seed' ? 'seed' : 'copy'} title={`Copy into ${vault}`} verb="Copy" rehearsed={part === 'seed'} body={body} onClose={onClose}>
      <Select label="Source vault" data={others} value={from} onChange={choose} nothingFoundMessage="No other vault is registered." maw={300} required />
      <Radio.Group label="Scope" value={part} onChange={value => setPart(value as Part)}>
        <Stack gap={6} mt={6}>
          <Radio value="all" label="All snapshots" description="Existing data is skipped." />
          <Radio value="some" label="Selected snapshots" />
          {can('POST /vaults/{name}/seed') && <Radio value="seed" label="Initial seed" description="One complete backup of each selected node and shared volume. Nothing is copied if one is missing." />}
        </Stack>
      </Radio.Group>
      {part === 'some' && <Choice label="Snapshots" known={there.map(row => ({ value: row.id, label: `${moment(row.taken)} ${row.host}: ${row.paths.join(', ')} (${row.id.slice(0, 8)}), consistency ${row.consistency}${row.safetyCopy ? ', safety copy' : ''}` }))} value={snapshots} onChange={setSnapshots} />}
      {part === 'seed' && (
        <>
          <Choice label="Nodes" placeholder="all nodes with backups" known={known(there.map(row => row.node ?? row.host))} value={nodes} onChange={setNodes} />
          <Choice label="Shared volumes" placeholder="all shared volumes" known={known(there.flatMap(row => row.sharedVolumes))} value={volumes} onChange={setVolumes} />
        </>
      )}
    </WorkDialog>
  );
}

const known = (names: string[]) => [...new Set(names)].sort().map(name => ({ value: name, label: name }));

/** Some of what the catalogue knows, and what is typed: it may not have everything. */
function Choice({ label, placeholder, known, value, onChange }: { label: string; placeholder?: string; known: { value: string; label: string }[]; value: string[]; onChange: (value: string[]) => void }) {
  const [typed, setTyped] = useState('');
  const own = [...value, typed.trim()].filter(item => item !== '' && known.every(one => one.value !== item));
  return <MultiSelect label={label} placeholder={value.length === 0 ? placeholder : undefined} searchable searchValue={typed} onSearchChange={setTyped} data={[...known, ...new Set(own)]} value={value} onChange={onChange} limit={50} />;
}

function RepairDialog({ vault, onClose }: { vault: string; onClose: () => void }) {
  const [part, setPart] = useState('index');
  const [packs, setPacks] = useState<string[]>([]);
  const [snapshots, setSnapshots] = useState<string[]>([]);
  const removal = part === 'snapshots' && snapshots.length > 0 ? { snapshots, all: true } : {};
  const others = useList('/vaults').items.map(other => other.name).filter(name => name !== vault);
  const [from, setFrom] = useState<string | null>(null);
  const heals = part === 'heal';
  const healing = from === null ? null : { part, from };
  const body = part === 'packs' ? (packs.length > 0 ? { part, packs } : null) : { part, ...removal };
  return (
    <WorkDialog vault={vault} what="repair" title={`Repair ${vault}`} verb="Repair"
      rehearsed={!heals} danger={!heals} body={heals ? healing : body} onClose={onClose}>
      <Radio.Group label="Part to repair (in this order)" value={part} onChange={setPart}>
        <Stack gap={6} mt={6}>
          <Radio value="heal" label="Heal from a copy"
            description="Copies lost data from another vault, and verifies it. Nothing is deleted." />
          <Radio value="index" label="Index" description="Rebuilds the index from the pack files." />
          <Radio value="packs" label="Packs" description="Salvages readable data from damaged packs." />
          <Radio value="snapshots" label="Snapshots" description="Rewrites damaged snapshots without the missing data." />
        </Stack>
      </Radio.Group>
      {heals && (
        <Select label="Source vault" data={others} value={from} onChange={setFrom}
          nothingFoundMessage="No other vault is registered." maw={300} required />
      )}
      {part === 'packs' && <Choice label="Damaged packs" placeholder="pack IDs from a vault check" known={[]} value={packs} onChange={setPacks} />}
      {part === 'snapshots' && <DamagedSnapshots vault={vault} value={snapshots} onChange={setSnapshots} />}
    </WorkDialog>
  );
}
