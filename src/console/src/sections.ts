import type { Route } from './api/routes';
import * as icons from './parts/icons';

export interface PageEntry {
  to: string;
  text: string;
  icon: typeof icons.HomeIcon;
  /** Left out where the service has no such operation. */
  needs?: Route;
}

/** The navigation. */
export const sections: { title: string; pages: PageEntry[] }[] = [
  {
    title: '',
    pages: [
      { to: '/', text: 'Overview', icon: icons.HomeIcon },
      { to: '/alerts', text: 'Alerts', icon: icons.AlertsIcon, needs: 'GET /alerts' },
    ],
  },
  {
    title: 'Cluster',
    pages: [
      { to: '/cluster', text: 'Topology', icon: icons.ClusterIcon, needs: 'GET /cluster' },
      { to: '/roles', text: 'Roles', icon: icons.RolesIcon, needs: 'GET /cluster' },
      { to: '/databases', text: 'Databases', icon: icons.DatabasesIcon, needs: 'GET /replicated-databases' },
      { to: '/shared-volumes', text: 'Shared volumes', icon: icons.FolderIcon, needs: 'GET /shared-volumes' },
      { to: '/nodes', text: 'Nodes', icon: icons.NodesIcon, needs: 'GET /cluster' },
      { to: '/machines', text: 'Machines', icon: icons.MachinesIcon, needs: 'GET /machines' },
    ],
  },
  {
    title: 'Protection',
    pages: [
      { to: '/coverage', text: 'Coverage', icon: icons.CoverageIcon, needs: 'GET /coverage' },
      { to: '/things', text: 'Protected items', icon: icons.ThingsIcon, needs: 'GET /things' },
      { to: '/policies', text: 'Policies', icon: icons.PoliciesIcon, needs: 'GET /policies' },
      { to: '/fleet', text: 'Fleet', icon: icons.FleetIcon, needs: 'GET /fleet' },
      { to: '/jobs', text: 'Jobs', icon: icons.JobsIcon, needs: 'GET /jobs' },
      { to: '/schedules', text: 'Schedules', icon: icons.SchedulesIcon, needs: 'GET /schedulers' },
      { to: '/snapshots', text: 'Snapshots', icon: icons.SnapshotsIcon, needs: 'GET /snapshots' },
      { to: '/recoveries', text: 'Recoveries', icon: icons.RestoreIcon, needs: 'GET /recoveries' },
      { to: '/disaster-recovery', text: 'Disaster recovery', icon: icons.WarnIcon, needs: 'POST /disaster-recovery/plan' },
      { to: '/syncs', text: 'Sync', icon: icons.SyncIcon, needs: 'GET /syncs' },
      { to: '/vaults', text: 'Vaults', icon: icons.VaultIcon, needs: 'GET /vaults' },
    ],
  },
  {
    title: 'History',
    pages: [
      { to: '/charts', text: 'Charts', icon: icons.ChartsIcon, needs: 'GET /charts/{chart}' },
      { to: '/events', text: 'Events', icon: icons.EventsIcon, needs: 'GET /events' },
      { to: '/audit', text: 'Audit log', icon: icons.AuditIcon, needs: 'GET /audit' },
    ],
  },
  {
    title: 'Administration',
    pages: [
      { to: '/approvals', text: 'Approvals', icon: icons.ApprovalsIcon, needs: 'GET /approvals' },
      { to: '/people', text: 'Users and API tokens', icon: icons.PeopleIcon, needs: 'GET /people' },
      { to: '/settings', text: 'Settings', icon: icons.SettingsIcon, needs: 'GET /settings' },
    ],
  },
];
