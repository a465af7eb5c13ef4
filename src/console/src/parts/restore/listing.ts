import { base } from '../../api/client';
import { Problem } from '../../api/problem';
import { target } from '../../api/routes';
import { call } from '../../api/world';
import { folderOf, isFolder, joinPath } from '../../pages/paths';
import { insideParameters, type InsideQuery } from '../insideOptions';
import { commonPath, type Backup } from './draft';

export interface Entry {
  name: string;
  path: string;
  kind: string;
  size: number | null;
  modified: string | null;
  owner?: string | null;
  mode?: string | null;
  problem?: string | null;
}

export interface Listing {
  path: string;
  entries: Entry[];
  truncated?: boolean;
}

export async function list(
  { kind, store, snapshot: id }: Backup,
  inside: InsideQuery | null,
  path: string,
): Promise<Listing> {
  if (kind === 'fleet') {
    const { files, truncated } = await call('GET /fleet/machines/{name}/snapshots/{id}/files', {
      params: { name: store, id, path },
    });
    return { path, truncated, entries: files.map((file) => ({ ...file, kind: file.type })) };
  }
  const files = await call('GET /snapshots/{id}/files', {
    params: { vault: store, id, path, ...insideParameters(inside) },
  });
  return { path, entries: files.map((file) => ({ ...file, path: joinPath(path, file.name) })) };
}

/** A snapshot's recorded path may be a file, which lists as itself, or be missing because it was given as a relative path. */
export async function listFirst(backup: Backup, inside: InsideQuery | null, path: string): Promise<Listing> {
  try {
    const listing = await list(backup, inside, path);
    const [only, ...others] = listing.entries;
    const mayBeFile = only && others.length === 0 && !isFolder(only.kind) && path.endsWith(`/${only.name}`);
    return mayBeFile ? await list(backup, inside, folderOf(path)) : listing;
  } catch (error) {
    if (path === '/' || !(error instanceof Problem && [400, 404, 409].includes(error.status))) throw error;
    return list(backup, inside, '/');
  }
}

export function firstDirectory({ paths }: Backup, inside: InsideQuery | null, query: URLSearchParams): string {
  const selected = query.get('select');
  return query.get('path') ?? (inside ? '/' : selected ? folderOf(selected) : commonPath(paths));
}

/** Lists the directory that the user has opened, or else the first one. */
export function listingQuery(backup: Backup, inside: InsideQuery | null, query: URLSearchParams, opened?: string) {
  const first = firstDirectory(backup, inside, query);
  return {
    queryKey: ['snapshot-files', backup.store, backup.snapshot, inside, opened ?? { first }],
    queryFn: () => (opened ? list(backup, inside, opened) : listFirst(backup, inside, first)),
    staleTime: Infinity,
  };
}

export function downloadUrl(
  { kind, store, snapshot: id }: Backup,
  inside: InsideQuery | null,
  path: string,
  archive: string | undefined,
) {
  const { url } =
    kind === 'fleet'
      ? target('GET /fleet/machines/{name}/snapshots/{id}/content', { name: store, id, path })
      : target('GET /snapshots/{id}/content', {
          vault: store,
          id,
          archive,
          path: archive ? joinPath(path, '') : path,
          ...insideParameters(inside),
        });
  return base + url;
}
