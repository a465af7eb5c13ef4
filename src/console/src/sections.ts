import type { Route } from './api/routes';
import { below } from './pages/paths';
import * as icons from './parts/icons';

export interface PageEntry {
  to: string;
  text: string;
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
  { title: 'Overview', icon: icons.HomeIcon, pages: [{ to: '/', text: 'Overview' }] },
  {
    title: 'Run services',
    icon: icons.RolesIcon,
    pages: [
      { to: '/roles', text: 'Roles', needs: 'GET /cluster', also: ['/new-role'] },
      { to: '/databases', text: 'Databases', needs: 'GET /replicated-databases' },
      { to: '/shared-volumes', text: 'Shared volumes', needs: 'GET /shared-volumes' },
    ],
  },
  {
    title: 'Protect data',
    icon: icons.PoliciesIcon,
    pages: [
      { to: '/coverage', text: 'Coverage', needs: 'GET /coverage' },
      { to: '/things', text: 'Protected items', needs: 'GET /things' },
      { to: '/policies', text: 'Policies', needs: 'GET /policies', also: ['/new-policy'] },
      { to: '/vaults', text: 'Vaults', needs: 'GET /vaults' },
      { to: '/fleet', text: 'Fleet', needs: 'GET /fleet' },
      { to: '/syncs', text: 'Sync', needs: 'GET /syncs', also: ['/new-sync'] },
    ],
  },
  {
    title: 'Restore',
    icon: icons.RestoreIcon,
    pages: [
      { to: '/restore', text: 'Start a restore', needs: 'GET /snapshots', also: ['/restore-database'] },
      { to: '/find', text: 'Find a file', needs: 'GET /vaults/{name}/search' },
      { to: '/snapshots', text: 'Snapshots', needs: 'GET /snapshots' },
      { to: '/recoveries', text: 'Recoveries', needs: 'GET /recoveries' },
      { to: '/disaster-recovery', text: 'Disaster recovery', needs: 'POST /disaster-recovery/plan' },
    ],
  },
  {
    title: 'Schedule jobs',
    icon: icons.SchedulesIcon,
    pages: [
      { to: '/jobs', text: 'Jobs', needs: 'GET /jobs', also: ['/operations', '/new-job'] },
      { to: '/schedules', text: 'Schedules', needs: 'GET /schedulers' },
    ],
  },
  {
    title: 'Monitor',
    icon: icons.AlertsIcon,
    pages: [
      { to: '/alerts', text: 'Alerts', needs: 'GET /alerts' },
      { to: '/reports', text: 'Reports' },
      { to: '/charts', text: 'Charts', needs: 'GET /charts/{chart}' },
      { to: '/events', text: 'Events', needs: 'GET /events' },
    ],
  },
  {
    title: 'Manage cluster',
    icon: icons.NodesIcon,
    pages: [
      { to: '/nodes', text: 'Nodes', needs: 'GET /cluster' },
      { to: '/cluster', text: 'Topology', needs: 'GET /cluster' },
      { to: '/machines', text: 'Machines', needs: 'GET /machines' },
    ],
  },
  {
    title: 'Administer',
    icon: icons.SettingsIcon,
    pages: [
      { to: '/settings', text: 'Settings', needs: 'GET /settings' },
      { to: '/people', text: 'Users and API tokens', needs: 'GET /people' },
      { to: '/approvals', text: 'Approvals', needs: 'GET /approvals' },
      { to: '/audit', text: 'Audit log', needs: 'GET /audit' },
    ],
  },
];

export const allowedSections = (can: (route: Route) => boolean): Section[] =>
  sections
    .map((section) => ({ ...section, pages: section.pages.filter(({ needs }) => !needs || can(needs)) }))
    .filter(({ pages }) => pages.length > 0);

export const ownsPath = ({ to, also = [] }: PageEntry, path: string): boolean =>
  to === '/' ? path === '/' : [to, ...also].some((root) => below(path, root));
