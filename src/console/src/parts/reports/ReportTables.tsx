import { Button, Text } from '@mantine/core';
import { useState } from 'react';
import { path } from '../../api/client';
import type { RunSummary, SummaryReport, VaultCapacity } from '../../api/reports';
import { State } from '../Badge';
import { DataTable, type Column } from '../DataTable';
import { bytes } from '../format';
import { itemLink } from '../items/links';
import { Panel } from '../Panel';
import { Link } from '../router';
import type { Tone } from '../tone';
import { When } from '../When';

interface SectionProps<T> {
  title: string;
  /** Null if they are unknown. */
  rows: T[] | null;
  rowKey: (row: T) => string;
  empty: string;
  columns: Column<T>[];
}

const firstRows = 10;

/** Shows the first rows, which are the most urgent, until the user asks for all. */
function Section<T>({ title, rows, empty, ...table }: SectionProps<T>) {
  const [expanded, setExpanded] = useState(false);
  const all = rows ?? [];
  const toggle = all.length > firstRows && (
    <Button size="compact-xs" variant="default" aria-expanded={expanded} onClick={() => setExpanded(!expanded)}>
      {expanded ? `Show the first ${firstRows}` : `Show all ${all.length}`}
    </Button>
  );
  return (
    <Panel title={title} actions={toggle} flush>
      <DataTable
        label={title}
        rows={expanded ? all : all.slice(0, firstRows)}
        empty={rows ? empty : 'Unknown. The warning at the top says why.'}
        {...table}
      />
    </Panel>
  );
}

const size = (value: number | null) => (value === null ? 'unknown' : bytes(value));
const growth = (value: number | null) => (value ? `${value < 0 ? '−' : '+'}${bytes(Math.abs(value))}` : size(value));
const urgency = (days: number | null): Tone => (days === null ? 'calm' : days < 3 ? 'bad' : days < 30 ? 'warn' : 'ok');
const problems = (count: number) =>
  count > 0 ? (
    <Text span inherit fw={700} c="var(--bad)">
      {count}
    </Text>
  ) : (
    0
  );

export function CapacityTable({ vaults }: { vaults: VaultCapacity[] }) {
  return (
    <Section
      title="Vaults"
      rows={vaults}
      rowKey={(row) => row.name}
      empty="No vault is registered."
      columns={[
        { title: 'Vault', cell: (row) => row.name },
        { title: 'Size', cell: (row) => size(row.sizeBytes), look: 'right' },
        { title: 'Growth', cell: (row) => growth(row.growthBytes), look: 'right' },
        { title: 'Free', cell: (row) => size(row.freeBytes), look: 'right' },
        { title: 'Time until full', cell: (row) => <State of={row.forecast} tone={urgency(row.daysUntilFull)} /> },
        { title: 'Measured', cell: (row) => <When at={row.measured} />, look: 'tight' },
        { title: 'Note', cell: (row) => row.note ?? '–', look: 'wide', when: vaults.some((row) => row.note) },
      ]}
    />
  );
}

export function RunTable({ of, runs }: { of: 'jobs' | 'fleet'; runs: RunSummary[] | null }) {
  const any = (test: (row: RunSummary) => unknown) => runs?.some(test) ?? false;
  return (
    <Section
      title={of === 'jobs' ? 'Job runs' : 'Fleet backups'}
      rows={runs}
      rowKey={(row) => row.name}
      empty="No run ended in this period."
      columns={[
        {
          title: of === 'jobs' ? 'Job' : 'Machine',
          cell: (row) => <Link to={path`/${of}/${row.name}`}>{row.displayName ?? row.name}</Link>,
        },
        {
          title: 'Succeeded',
          cell: (row) => (row.truncated ? `at least ${row.succeeded}` : row.succeeded),
          look: 'right',
        },
        { title: 'Failed', cell: (row) => problems(row.failed), look: 'right' },
        {
          title: 'Incomplete',
          cell: (row) => problems(row.incomplete),
          look: 'right',
          when: any((row) => row.incomplete),
        },
        { title: 'Missed', cell: (row) => problems(row.missed), look: 'right', when: any((row) => row.missed) },
        { title: 'Skipped', cell: (row) => row.skipped, look: 'right', when: any((row) => row.skipped) },
        { title: 'Last success', cell: (row) => <When at={row.lastSuccess} />, look: 'tight' },
        {
          title: 'Last problem',
          cell: (row) => row.lastProblem ?? '–',
          look: 'wide',
          when: any((row) => row.lastProblem),
        },
      ]}
    />
  );
}

export function GapTable({ gaps }: { gaps: SummaryReport['gaps'] }) {
  return (
    <Section
      title="Coverage gaps"
      rows={gaps}
      rowKey={(row) => `${row.item} ${row.kind}`}
      empty="No gaps."
      columns={[
        { title: 'Item', cell: (row) => <Link to={itemLink(row.item)}>{row.displayName ?? row.item}</Link> },
        { title: 'State', cell: (row) => <State of={row.accepted ? 'accepted' : 'open'} /> },
        { title: 'Reason', cell: (row) => row.reason, look: 'wide' },
      ]}
    />
  );
}

export function VerificationTable({ items }: { items: SummaryReport['verification'] }) {
  return (
    <Section
      title="Verification"
      rows={items}
      rowKey={(row) => row.item}
      empty="There is nothing to verify."
      columns={[
        { title: 'Item', cell: (row) => row.displayName ?? row.item },
        { title: 'Result', cell: (row) => <State of={row.status} /> },
        { title: 'Verified', cell: (row) => <When at={row.at} />, look: 'tight' },
      ]}
    />
  );
}
