export type {
  HeldChange,
  SyncDetail,
  SyncEndpointInfo,
  SyncFailureInfo,
  SyncInfo,
  SyncPreview,
  SyncTestResult,
  SyncVersionInfo,
} from '../../generated/api';
