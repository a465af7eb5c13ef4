import { Group, Text, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import type { ReactNode } from 'react';
import { useCan } from '../../api/features';
import { useGet, useList } from '../../api/hooks';
import { Act } from '../Act';
import { State } from '../Badge';
import { count } from '../format';
import { ProblemNote } from '../ProblemNote';
import { Link, setQuery, usePlace } from '../router';
import { sorted } from '../rows';
import { When } from '../When';
import { restoreLink, sourceLink } from './links';
import { dayOf, nameOf } from './points';
import { Step, Waiting } from './Step';
import { useJobNames } from '../useJobNames';

const maxMachines = 20;

function Item({ to, name, detail, children }: { to: string; name: string; detail: string; children?: ReactNode }) {
  return (
    <li>
      <div className="name">
        <Link to={to}>
          <bdi>{name}</bdi>
        </Link>
        <Text size="xs" c="dimmed">
          {detail}
        </Text>
      </div>
      <Text size="sm" component="div">
        {children}
      </Text>
    </li>
  );
}

/** Everything that has a backup, whether or not a policy made it. */
export function SourceList() {
  const can = useCan();
  const { query } = usePlace();
  const [typed, vault, item] = [query.get('text') ?? '', query.get('vault'), query.get('item')];
  const [text] = useDebouncedValue(typed.trim(), 200);
  const { data, error, isPending } = useGet('/restore-sources', { text, vault, item }, 10_000);
  // By name, so that a new backup does not move the entry under the pointer.
  const sources = sorted(data?.sources ?? [], ({ latest }) => `${nameOf(latest)} ${latest.vault}`, false);
  const { policyOf } = useJobNames();
  const vaults = useList('/vaults');
  const fleet = useGet(can('GET /fleet') && !vault && !item ? '/fleet' : null);
  const machines = (vault || item ? [] : (fleet.data?.machines ?? [])).filter(
    ({ name, state }) => state !== 'pending' && name.toLowerCase().includes(text.toLowerCase()),
  );
  return (
    <Step
      title="What"
      chosen={(vault || item) && `Only ${item ?? `vault ${vault}`}`}
      change={vault || item ? '/restore' : undefined}
    >
      <Group justify="space-between" align="flex-end">
        <TextInput
          label="Filter by path, host or database"
          w={340}
          spellCheck={false}
          value={typed}
          onChange={(event) => setQuery({ text: event.currentTarget.value })}
        />
        {can('GET /vaults/{name}/files') && <Link to="/find">Find a file by name</Link>}
      </Group>
      <ProblemNote error={error ?? fleet.error} />
      {isPending && <Waiting>Loading backups…</Waiting>}
      <ul className="restore-list" aria-label="Items with backups">
        {sources.map(({ latest, count: points, oldest }) => {
          const registered = vaults.items.find(({ location }) => location === latest.vault);
          const policy = policyOf(latest.host);
          const origin = policy ? `, by policy ${policy}` : ` as ${latest.host}`;
          return (
            <Item
              key={`${latest.vault} ${latest.host} ${latest.paths.join('\n')}`}
              to={sourceLink(latest)}
              name={nameOf(latest)}
              detail={`${count(points, 'restore point')} since ${dayOf(oldest)}, in vault ${registered?.name ?? latest.vault}${latest.thing && !latest.databaseBackup ? origin : ''}`}
            >
              {latest.vaultUnreachable && <State of="unreachable" text="Vault unreachable" />}{' '}
              {!registered && !vaults.pending && !vaults.error && <State of="warning" text="Vault not registered" />}{' '}
              Latest: <When at={latest.taken} />
            </Item>
          );
        })}
        {machines.slice(0, maxMachines).map(({ name }) => (
          <Item key={name} to={restoreLink({ machine: name })} name={name} detail="Fleet machine" />
        ))}
      </ul>
      {data?.sources.length === 0 && machines.length === 0 && (
        <Text size="sm">{text || vault || item ? 'No backups match.' : 'There are no backups yet.'}</Text>
      )}
      {(data?.truncated || machines.length > maxMachines) && (
        <Text size="sm">More items have backups. Use the filter to find them.</Text>
      )}
      <details>
        <summary>Is a backup missing from this list?</summary>
        <Text size="sm" my="xs">
          Backups that were made outside this cluster’s jobs appear after their vault has been listed. The vault must be
          registered under <Link to="/vaults">Vaults</Link>.
        </Text>
        <Group gap="xs">
          {vaults.items.map(({ name }) => (
            <Act
              key={name}
              needs="POST /vaults/{name}/catalogue"
              params={{ name }}
              touches={['/restore-sources', '/snapshots']}
            >{`List ${name} now`}</Act>
          ))}
        </Group>
      </details>
    </Step>
  );
}

/** The databases of one vault. A node lists them, so this also works while the catalog is unavailable. */
export function DatabaseList({ vault }: { vault: string }) {
  const { items, error, pending } = useList('/databases', { vault });
  return (
    <Step title="What" chosen={`Only databases in vault ${vault}`} change="/restore">
      <ProblemNote error={error} />
      {pending && <Waiting>Reading the vault…</Waiting>}
      {!pending && !error && items.length === 0 && <Text size="sm">This vault has no database backups.</Text>}
      <ul className="restore-list" aria-label="Databases with backups">
        {items.map(({ name, id, engine, bases, latest }) => (
          <Item
            key={`${name} ${id}`}
            to={restoreLink({ vault, database: name })}
            name={`Database ${name}`}
            detail={`${engine}, ${count(bases.length, 'base backup')}`}
          >
            Latest: <When at={latest} />
          </Item>
        ))}
      </ul>
    </Step>
  );
}
