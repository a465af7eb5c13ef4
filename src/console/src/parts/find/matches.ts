import type { FileMatch } from '../../api/management';

export const keyOf = ({ path, host }: FileMatch) => `${path}\n${host}`;

/** Joins the files of several pages. Each version keeps its newest snapshot, which comes first. */
export function mergeMatches(matches: FileMatch[]): FileMatch[] {
  const files = new Map<string, FileMatch>();
  for (const file of matches) {
    const known = files.get(keyOf(file))?.versions ?? [];
    const ids = new Set(known.map(({ id }) => id));
    files.set(keyOf(file), { ...file, versions: [...known, ...file.versions.filter(({ id }) => !ids.has(id))] });
  }
  return [...files.values()];
}
