import { Button, Group, Select, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { FoundFile } from '../api/management';
import { Consistency } from '../parts/Consistency';
import { DataTable } from '../parts/DataTable';
import { Download, downloads } from '../parts/Download';
import { bytes, moment } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { restoreLink } from '../parts/restore/links';
import { Link, setQuery, usePlace } from '../parts/router';

const most = 500;

/** Finds files in all snapshots of a vault. What was asked for is in the address. */
export function Find() {
  const can = useCan();
  const { query } = usePlace();
  const [asked, of] = [query.get('pattern') ?? '', query.get('vault') ?? ''];
  const vaults = useList('/vaults').items.map(vault => vault.name);
  const [chosen, setVault] = useState(of);
  const vault = chosen || (vaults.length === 1 ? vaults[0]! : '');
  const [pattern, setPattern] = useState(asked);
  const ready = vault !== '' && pattern.trim() !== '';
  const found = useList(asked && of ? '/vaults/{name}/files' : null, { name: of, pattern: asked });
  return (
    <PageFrame title="Find a file" trail={[{ to: '/snapshots', text: 'Snapshots' }]}>
      <form onSubmit={event => { event.preventDefault(); if (ready) setQuery({ vault, pattern: pattern.trim() }); }}>
        <Group gap="xs" align="flex-end" mb="sm">
          <Select size="xs" label="Vault" w={180} data={vaults} value={vault || null} onChange={value => setVault(value ?? '')} />
          <TextInput size="xs" label="Name" description="Supports * and ?. Include a slash to match the full path." w={300} value={pattern} onChange={event => setPattern(event.currentTarget.value)} spellCheck={false} />
          <Button size="xs" type="submit" disabled={!ready} loading={found.pending}>Find</Button>
        </Group>
      </form>
      {asked && of && (
        <div className="panel">
          {found.items.length > most && <div className="inside"><Text size="sm">Showing the first {most} of {found.items.length} matches. Narrow the pattern to see the rest.</Text></div>}
          <DataTable<FoundFile> label={`Files matching ${asked}`} rows={found.items.slice(0, most)} error={found.error} pending={found.pending} rowKey={row => `${row.snapshot}${row.path}`} empty="No matching files in any snapshot." columns={[
            { title: 'Path', cell: row => <span className="mono">{row.path}</span> },
            { title: 'Size', cell: row => bytes(row.size), look: 'right' },
            { title: 'Modified', cell: row => moment(row.modified), look: 'tight' },
            { title: 'Snapshot', cell: row => row.snapshot.slice(0, 8), look: 'tight' },
            { title: 'Consistency', cell: row => <Consistency of={row.consistency} />, look: 'tight' },
            { title: '', when: can('POST /restores'), cell: row => <Link className="button-link" to={restoreLink({ vault: of, snapshot: row.snapshot, select: row.path })} aria-label={`Restore ${row.path} from ${row.snapshot.slice(0, 8)}`}>Restore</Link> },
            { title: '', when: can(downloads), cell: row => row.kind === 'file' && <Download vault={of} snapshot={row.snapshot} path={row.path} name={row.path.slice(row.path.lastIndexOf('/') + 1)} /> },
          ]} />
        </div>
      )}
    </PageFrame>
  );
}
