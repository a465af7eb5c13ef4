export type {
  HeldChange,
  SyncDetail,
  SyncEndpointInfo,
  SyncFailureInfo,
  SyncInfo,
  SyncPreview,
  SyncTestResult,
  SyncUndoResult,
  SyncVersionInfo,
} from '../../generated/api';
