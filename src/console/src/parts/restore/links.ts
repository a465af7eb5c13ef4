import { withQuery } from '../../api/client';
import type { SnapshotRow } from '../../api/management';

/** The address of the flow holds what is restored and from when, so that Back works and a link can be shared. */
export type RestoreAddress = {
  /** Filters of the list of items. */
  text?: string;
  item?: string;
  kind?: 'database';
  vault?: string;
  /** Any snapshot of the chosen item. */
  source?: string;
  database?: string;
  machine?: string;
  snapshot?: string;
  /** For a database, instead of a snapshot: `latest` or an instant. */
  time?: string;
  /** With the time `latest`: the last transaction to restore. */
  gtid?: string;
  /** A path to preselect. */
  select?: string;
  run?: string;
};

export const restoreLink = (address: RestoreAddress) => withQuery('/restore', address);

export const sourceLink = ({ vault, id, host, databaseBackup }: SnapshotRow) =>
  restoreLink({ vault, source: id, database: databaseBackup ? host : undefined });

export const snapshotLink = ({ vault, id, host, databaseBackup }: SnapshotRow) =>
  restoreLink({
    vault,
    database: databaseBackup ? host : undefined,
    snapshot: databaseBackup === 'log' ? undefined : id,
  });
