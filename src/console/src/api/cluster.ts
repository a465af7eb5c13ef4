import type { RoleSummary } from '../../generated/api';

export type {
  ApplyResponse,
  ClusterStatus,
  Decision,
  GrantInfo,
  AccessLevel as Level,
  NodeSettings,
  NodeSettingsAnswer,
  NodeSettingsInput,
  NodeStatus,
  ResourceSummary,
  RoleChange,
  RoleDetail,
  RoleOutlook,
  RoleSummary,
} from '../../generated/api';

/** A job is a role with nothing but that in it; people look for it among the jobs. */
export const isJob = (role: RoleSummary) => role.resources.length === 1 && role.resources[0]?.type === 'job';
