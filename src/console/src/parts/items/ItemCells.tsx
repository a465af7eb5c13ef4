import { Text } from '@mantine/core';
import { path } from '../../api/client';
import type { CoverageItem } from '../../api/management';
import { State } from '../Badge';
import { JobLink } from '../ConsoleLink';
import { moment } from '../format';
import { Link } from '../router';
import { When } from '../When';
import { policiesOf, type ItemRow } from './itemRows';

/** The policies that back an item up, or else its jobs. */
export function ItemPolicies({ of }: { of: Pick<ItemRow, 'coverage' | 'objectives'> }) {
  const [policies, jobs] = [policiesOf(of), of.coverage?.jobs ?? []];
  if (policies.length > 0)
    return policies.map((name) => (
      <div key={name}>
        <Link to={path`/policies/${name}`}>{name}</Link>
      </div>
    ));
  return jobs.length > 0
    ? jobs.map((name) => (
        <div key={name}>
          Job <JobLink name={name} />
        </div>
      ))
    : '–';
}

export function LastVerification({ of }: { of: CoverageItem['lastVerification'] }) {
  if (!of) return 'never';
  return (
    <>
      <When at={of.at} /> {of.state !== 'completed' && <State of={of.state} />}
    </>
  );
}

export function ItemCopies({ of }: { of: CoverageItem }) {
  if (of.copies.length === 0) return '0';
  const stale = of.copies.filter((copy) => copy.stale).length;
  const places = {
    'Off node': of.offNode,
    'Off storage': of.offStorage,
    'Off site': of.offSite,
    Immutable: of.immutable,
  };
  return (
    <div title={of.copies.map((copy) => `${copy.vault}: ${moment(copy.time)}`).join('\n')}>
      {of.copies.length}
      {stale > 0 && ` (${stale} too old)`}
      {Object.entries(places).map(([name, value]) => (
        <Text key={name} size="xs" c="dimmed">
          {name}: {value === null ? 'unknown' : value ? 'yes' : 'no'}
        </Text>
      ))}
    </div>
  );
}
