import type { Route } from './api/routes';
import { below } from './pages/paths';
import * as icons from './parts/icons';

export interface PageEntry {
  to: string;
  text: string;
  /** The name of its guide in docs/guides. */
  guide: string;
  /** The page is hidden from users who cannot call this operation. */
  needs?: Route;
  /** Paths that belong to the page, besides those below its own. */
  also?: string[];
}

export interface Section {
  title: string;
  icon: typeof icons.HomeIcon;
  pages: PageEntry[];
}

/** The navigation: at most eight tasks, each with its pages (ADR 128). */
export const sections: Section[] = [
  { title: 'Overview', icon: icons.HomeIcon, pages: [{ to: '/', text: 'Overview', guide: 'concepts' }] },
  {
    title: 'Run services',
    icon: icons.RolesIcon,
    pages: [
      {
        to: '/roles',
        text: 'Roles',
        guide: 'highly-available-service',
        needs: 'GET /cluster',
        also: ['/new-role', '/new-service-role'],
      },
      { to: '/databases', text: 'Databases', guide: 'replicated-postgresql', needs: 'GET /replicated-databases' },
      { to: '/disks', text: 'Replicated disks', guide: 'two-servers', needs: 'GET /disks' },
      { to: '/shared-volumes', text: 'Shared volumes', guide: 'shared-volumes', needs: 'GET /shared-volumes' },
    ],
  },
  {
    title: 'Protect data',
    icon: icons.PoliciesIcon,
    pages: [
      { to: '/items', text: 'Items', guide: 'coverage', needs: 'GET /coverage', also: ['/coverage', '/things'] },
      { to: '/policies', text: 'Policies', guide: 'backup-policies', needs: 'GET /policies', also: ['/new-policy'] },
      { to: '/vaults', text: 'Vaults', guide: 'vault-storage', needs: 'GET /vaults' },
      {
        to: '/unmanaged-snapshots',
        text: 'Unmanaged snapshots',
        guide: 'change-a-policy',
        needs: 'GET /unmanaged-snapshots',
      },
      { to: '/fleet', text: 'Fleet', guide: 'fleet', needs: 'GET /fleet' },
      { to: '/syncs', text: 'Sync', guide: 'sync', needs: 'GET /syncs', also: ['/new-sync'] },
    ],
  },
  {
    title: 'Restore',
    icon: icons.RestoreIcon,
    pages: [
      {
        to: '/restore',
        text: 'Start a restore',
        guide: 'restore',
        needs: 'GET /snapshots',
        also: ['/restore-database'],
      },
      { to: '/find', text: 'Find a file', guide: 'restore', needs: 'GET /vaults/{name}/search' },
      { to: '/snapshots', text: 'Snapshots', guide: 'restore', needs: 'GET /snapshots' },
      { to: '/recoveries', text: 'Recoveries', guide: 'instant-restore', needs: 'GET /recoveries' },
      {
        to: '/disaster-recovery',
        text: 'Disaster recovery',
        guide: 'disaster-recovery',
        needs: 'POST /disaster-recovery/plan',
      },
    ],
  },
  {
    title: 'Schedule jobs',
    icon: icons.SchedulesIcon,
    pages: [
      { to: '/jobs', text: 'Jobs', guide: 'backup-policies', needs: 'GET /jobs', also: ['/operations', '/new-job'] },
      { to: '/schedules', text: 'Schedules', guide: 'backup-policies', needs: 'GET /schedulers' },
    ],
  },
  {
    title: 'Monitor',
    icon: icons.AlertsIcon,
    pages: [
      { to: '/alerts', text: 'Alerts', guide: 'alerts-and-monitoring', needs: 'GET /alerts' },
      { to: '/reports', text: 'Reports', guide: 'alerts-and-monitoring' },
      { to: '/charts', text: 'Charts', guide: 'alerts-and-monitoring', needs: 'GET /charts/{chart}' },
      { to: '/events', text: 'Events', guide: 'troubleshooting', needs: 'GET /events' },
    ],
  },
  {
    title: 'Manage cluster',
    icon: icons.NodesIcon,
    pages: [
      { to: '/nodes', text: 'Nodes', guide: 'maintenance', needs: 'GET /cluster' },
      { to: '/cluster', text: 'Topology', guide: 'first-cluster', needs: 'GET /cluster' },
      { to: '/machines', text: 'Machines', guide: 'first-cluster', needs: 'GET /machines' },
    ],
  },
  {
    title: 'Administer',
    icon: icons.SettingsIcon,
    pages: [
      { to: '/settings', text: 'Settings', guide: 'security', needs: 'GET /settings' },
      { to: '/people', text: 'Users and API tokens', guide: 'sign-in', needs: 'GET /people' },
      { to: '/approvals', text: 'Approvals', guide: 'security', needs: 'GET /approvals' },
      { to: '/audit', text: 'Audit log', guide: 'security', needs: 'GET /audit' },
    ],
  },
];

export const allowedSections = (can: (route: Route) => boolean): Section[] =>
  sections
    .map((section) => ({ ...section, pages: section.pages.filter(({ needs }) => !needs || can(needs)) }))
    .filter(({ pages }) => pages.length > 0);

export const ownsPath = ({ to, also = [] }: PageEntry, path: string): boolean =>
  to === '/' ? path === '/' : [to, ...also].some((root) => below(path, root));

/** The address of the guide for a path of the console, or else of the manual's index. */
export function guideOf(path: string): string {
  const page = sections.flatMap(({ pages }) => pages).find((entry) => ownsPath(entry, path));
  return page ? `/manual/guides/${page.guide}.html` : '/manual/index.html';
}
