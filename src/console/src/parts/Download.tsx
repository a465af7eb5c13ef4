import { base } from '../api/client';
import { target } from '../api/routes';

/** What it needs. */
export const downloads = 'GET /snapshots/{id}/content';

/** A file of a snapshot, or a folder as an archive, which the browser fetches: however large it is, no page has to hold it. */
export function Download({ vault, snapshot, path, name }: { vault: string; snapshot: string; path: string; name: string }) {
  return <a className="button-link" href={base + target('GET /snapshots/{id}/content', { id: snapshot, vault, path }).url} download aria-label={`Download ${name}`}>Download</a>;
}
