// The management service passes on a machine's `holdfast volumes --json` output unparsed, so the OpenAPI document
// has no schema for it. These are the only API types that are not generated.

export interface VolumeDisk {
  name: string;
  id?: string | null;
  offsetBytes: number;
  partition?: number | null;
}

export interface VolumeRow {
  device: string;
  guid?: string | null;
  partitionGuid?: string | null;
  label?: string | null;
  fileSystem: string;
  mounts: { path: string; root: string; readOnly: boolean }[];
  bootable: boolean;
  encrypted: boolean;
  protected: boolean;
  compressed: boolean;
  totalBytes: number;
  usedBytes?: number | null;
  freeBytes?: number | null;
  disks: VolumeDisk[];
  sharedVolumeId?: string | null;
}

export interface SharedVolumeRow {
  facts: {
    id: string;
    name: string;
    cluster: string;
    fileSystemGuid: string;
    status: 'attachedHere' | 'online' | 'onlineElsewhere' | 'maintenance' | 'offline' | string;
    owner?: string | null;
    lastOnline?: string | null;
    lastAttached?: string | null;
    fault?: string | null;
    backupState?: string | null;
    lastBackupHere?: string | null;
    lastBackup?: string | null;
  };
  device?: string | null;
  disk?: VolumeDisk | null;
  backedUpHere?: boolean;
}
