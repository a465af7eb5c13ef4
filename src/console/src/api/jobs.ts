export type {
  CalendarRun,
  JobDetail,
  JobInfo,
  OperationRow as Operation,
  Progress,
  RunInfo,
  SchedulerInfo as Scheduler,
} from '../../generated/api';

/** The queries that a change of a job outdates. */
export const touches = ['/jobs', '/operations', '/overview', '/schedulers', '/policy-status'];
