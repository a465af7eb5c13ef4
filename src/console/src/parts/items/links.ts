import { withQuery } from '../../api/client';
import type { TimelinePoint } from '../../api/items';
import { restoreLink } from '../restore/links';

/** An ID contains slashes, which proxies may rewrite in a path, so it is in the query. */
export const itemLink = (id: string) => withQuery('/items', { id });

export const pointLink = (vault: string, { id, database }: TimelinePoint) =>
  restoreLink({ vault, database: database ?? undefined, snapshot: id });

/** The item in an alert's subject: `coverage:ID/GAP` or `thing:KEY/POLICY`. */
export const itemOfSubject = (subject: string) => /^(?:coverage|thing):([^:]+:.+)\/[^/]+$/.exec(subject)?.[1];
