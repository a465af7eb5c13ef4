export type {
  ReportScheduleInput,
  ReportScheduleStatus,
  RunSummary,
  SummaryReport,
  VaultCapacity,
} from '../../generated/api';

/** What a change to a report schedule makes stale. */
export const touches = ['/report-schedules'];
