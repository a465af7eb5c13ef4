export type {
  FleetActivity,
  FleetClone,
  FleetEnrollment,
  FleetFile,
  FleetJobStatus,
  FleetMachine,
  FleetMachineSettingsInput as FleetSettings,
  FleetRestoreCommands,
  FleetRun,
  FleetServerInfo,
  FleetSnapshot,
  FleetSummary,
  FleetVaultStatus,
  FleetVaultTask,
  FleetToken,
  PolicyFleetItemInput as FleetItem,
} from '../../generated/api';

/** What a change to the fleet makes stale. */
export const touches = ['/fleet', '/coverage', '/overview', '/policy-status'];
