import type { ComponentType } from 'react';
import { onDemand } from './parts/onDemand';
import { match, usePlace } from './parts/router';
import { PageFrame } from './parts/PageFrame';
import { Link } from './parts/router';
import { Overview } from './pages/Overview';

type Names = Record<string, string>;
type PageOf = ComponentType<Names & { [name: string]: string }>;

const page = <K extends string>(load: () => Promise<Record<K, ComponentType<never>>>, name: K) =>
  onDemand(async () => (await load())[name] as unknown as PageOf);

const routes: [string, PageOf][] = [
  ['/cluster', page(() => import('./pages/Cluster'), 'Cluster')],
  ['/roles', page(() => import('./pages/Roles'), 'Roles')],
  ['/new-service-role', page(() => import('./pages/ServiceRole'), 'ServiceRole')],
  ['/new-role', page(() => import('./pages/RoleEdit'), 'RoleEdit')],
  ['/roles/:role', page(() => import('./pages/Role'), 'Role')],
  ['/roles/:role/edit', page(() => import('./pages/RoleEdit'), 'RoleEdit')],
  ['/databases', page(() => import('./pages/Databases'), 'Databases')],
  ['/databases/:role', page(() => import('./pages/Database'), 'Database')],
  ['/disks', page(() => import('./pages/ReplicatedDisks'), 'ReplicatedDisks')],
  ['/shared-volumes', page(() => import('./pages/SharedVolumes'), 'SharedVolumes')],
  ['/nodes', page(() => import('./pages/Nodes'), 'Nodes')],
  ['/nodes/:node', page(() => import('./pages/Node'), 'Node')],
  ['/machines', page(() => import('./pages/Machines'), 'Machines')],
  ['/machines/:machine', page(() => import('./pages/Machine'), 'Machine')],
  ['/fleet', page(() => import('./pages/Fleet'), 'Fleet')],
  ['/fleet/:name', page(() => import('./pages/FleetMachine'), 'FleetMachine')],
  ['/fleet/:name/snapshots/:id', page(() => import('./pages/Restore'), 'RestoreAlias')],
  ['/items', page(() => import('./pages/Items'), 'Items')],
  ['/coverage', page(() => import('./pages/Items'), 'ItemsAlias')],
  ['/things', page(() => import('./pages/Items'), 'ItemsAlias')],
  ['/policies', page(() => import('./pages/Policies'), 'Policies')],
  ['/new-policy', page(() => import('./pages/PolicyEdit'), 'PolicyEdit')],
  ['/policies/:policy', page(() => import('./pages/PolicyPage'), 'PolicyPage')],
  ['/policies/:policy/edit', page(() => import('./pages/PolicyEdit'), 'PolicyEdit')],
  ['/unmanaged-snapshots', page(() => import('./pages/UnmanagedSnapshots'), 'UnmanagedSnapshots')],
  ['/new-job', page(() => import('./pages/NewJob'), 'NewJob')],
  ['/jobs', page(() => import('./pages/Jobs'), 'Jobs')],
  ['/jobs/:job', page(() => import('./pages/Job'), 'Job')],
  ['/operations/:id', page(() => import('./pages/OperationPage'), 'OperationPage')],
  ['/schedules', page(() => import('./pages/Schedules'), 'Schedules')],
  ['/snapshots', page(() => import('./pages/Snapshots'), 'Snapshots')],
  ['/restore', page(() => import('./pages/Restore'), 'Restore')],
  ['/restore/:vault/:snapshot', page(() => import('./pages/Restore'), 'RestoreAlias')],
  ['/recoveries', page(() => import('./pages/Recoveries'), 'Recoveries')],
  ['/recoveries/:recovery', page(() => import('./pages/Recovery'), 'Recovery')],
  ['/disaster-recovery', page(() => import('./pages/DisasterRecovery'), 'DisasterRecovery')],
  ['/syncs', page(() => import('./pages/Syncs'), 'Syncs')],
  ['/new-sync', page(() => import('./pages/SyncEdit'), 'SyncEdit')],
  ['/syncs/:sync', page(() => import('./pages/Sync'), 'Sync')],
  ['/syncs/:sync/edit', page(() => import('./pages/SyncEdit'), 'SyncEdit')],
  ['/find', page(() => import('./pages/Find'), 'Find')],
  ['/restore-database/:vault', page(() => import('./pages/Restore'), 'RestoreAlias')],
  ['/vaults', page(() => import('./pages/Vaults'), 'Vaults')],
  ['/vaults/:vault', page(() => import('./pages/Vault'), 'Vault')],
  ['/alerts', page(() => import('./pages/Alerts'), 'Alerts')],
  ['/reports', page(() => import('./pages/Reports'), 'Reports')],
  ['/charts', page(() => import('./pages/Charts'), 'Charts')],
  ['/events', page(() => import('./pages/Events'), 'Events')],
  ['/audit', page(() => import('./pages/Audit'), 'Audit')],
  ['/approvals', page(() => import('./pages/Approvals'), 'Approvals')],
  ['/people', page(() => import('./pages/People'), 'People')],
  ['/settings', page(() => import('./pages/Settings'), 'Settings')],
];

/** The page that the address names. */
export function Pages() {
  const { path } = usePlace();
  if (path === '/') return <Overview />;
  for (const [pattern, Page] of routes) {
    const names = match(pattern, path);
    if (names) return <Page key={path} {...names} />;
  }
  return <PageFrame title="Page not found"><p>No page exists at <span className="mono">{path}</span>. <Link to="/">Go to the overview.</Link></p></PageFrame>;
}
