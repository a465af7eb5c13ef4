import { path } from '../../api/client';
import { isJob, type ClusterStatus } from '../../api/cluster';
import { useCan } from '../../api/features';
import type { GetPath, Result, Route } from '../../api/routes';
import { api } from '../../api/world';
import { allowedSections } from '../../sections';
import { useQueries } from '@tanstack/react-query';
import type { Named } from './ranking';
import { itemLink } from '../items/links';

const source = <P extends GetPath>(list: P, label: string, names: (response: Result<`GET ${P}`>) => Named[]) => ({
  list,
  label,
  names: names as (response: unknown) => Named[],
});

/** A page that ends with a slash has a page for each name below it. */
const named = (kind: string, page: string, items: { name: string }[]): Named[] =>
  items.map(({ name }) => ({ kind, name, to: page.endsWith('/') ? page + encodeURIComponent(name) : page }));

function clusterNames(cluster: ClusterStatus): Named[] {
  const roles = cluster.roles.filter((role) => !isJob(role));
  return [
    ...named(
      'Database',
      '/databases/',
      roles.filter(({ members }) => members),
    ),
    ...named('Replicated disk', '/disks', cluster.replicatedDisks ?? []),
    ...named('Shared volume', '/shared-volumes', cluster.clusterVolumes ?? []),
    ...named('Role', '/roles/', roles),
    ...named('Node', '/nodes/', cluster.nodes),
    ...named('Machine', '/machines/', cluster.nodes),
    ...named(
      'Sync',
      '/syncs/',
      (cluster.syncs ?? []).map((name) => ({ name })),
    ),
    ...roles.flatMap((role) =>
      role.resources.map(({ name }) => ({ kind: 'Resource', name, detail: role.name, to: path`/roles/${role.name}` })),
    ),
  ];
}

const sources = [
  source('/cluster', 'roles and nodes', clusterNames),
  source('/jobs', 'jobs', (jobs) =>
    jobs.map(({ name, displayName }) => ({ kind: 'Job', name, detail: displayName, to: path`/jobs/${name}` })),
  ),
  source('/policies', 'policies', (policies) => named('Policy', '/policies/', policies)),
  source('/vaults', 'vaults', (vaults) => named('Vault', '/vaults/', vaults)),
  source('/things', 'protected items', (items) =>
    items.map(({ key, name, node, policy }) => ({
      kind: 'Protected item',
      name,
      detail: node ? `${policy} on ${node}` : policy,
      to: itemLink(key),
    })),
  ),
  source('/fleet', 'fleet machines', ({ machines }) => named('Fleet machine', '/fleet/', machines)),
  source('/recoveries', 'recoveries', ({ recoveries }) =>
    recoveries.map(({ name, id }) => ({ kind: 'Recovery', name, to: path`/recoveries/${id}` })),
  ),
  source('/alert-rules', 'alert rules', (rules) => named('Alert rule', '/alerts?tab=rules', rules)),
  source('/channels', 'channels', (channels) => named('Channel', '/alerts?tab=channels', channels)),
  source('/people', 'users', (users) => named('User', '/people', users)),
  source('/tokens', 'API tokens', (tokens) => named('API token', '/people', tokens)),
  source('/secrets', 'secrets', ({ secrets }) => named('Secret', '/settings', secrets)),
];

/** Every name in the lists that the user may read. A slow or failed list does not hold back the others. */
export function useNames(): { names: Named[]; loading: boolean; failed: string[] } {
  const can = useCan();
  const allowed = sources.filter(({ list }) => can(`GET ${list}` as Route));
  const results = useQueries({
    queries: allowed.map(({ list, names }) => ({
      queryKey: [list, {}], // The key of useGet, so that the pages' cache is shared.
      queryFn: () => api.send<unknown>('GET', list),
      select: names,
    })),
  });
  const pages = allowedSections(can).flatMap(({ title, pages }) =>
    pages.map(({ text, to }) => ({ kind: 'Page', name: text, detail: title, to })),
  );
  return {
    names: [...results.flatMap(({ data }) => data ?? []), ...pages],
    loading: results.some(({ isPending }) => isPending),
    failed: allowed.filter((_, i) => results[i]?.error).map(({ label }) => label),
  };
}
