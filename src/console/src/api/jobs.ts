export type {
  CalendarRun,
  JobDetail,
  JobInfo,
  OperationRow as Operation,
  Progress,
  RunInfo,
  SchedulerInfo as Scheduler,
} from '../../generated/api';
