export interface Named {
  kind: string;
  name: string;
  /** Tells equal names apart, such as a resource's role. */
  detail?: string | null;
  to: string;
}

const collator = new Intl.Collator(undefined, { numeric: true });

/** The entries that have every word, at least one of them in the name: exact names first, then prefixes. */
export function matching(entries: Named[], query: string): Named[] {
  const wanted = query.trim().toLowerCase();
  if (wanted === '') return [];
  const words = wanted.split(/\s+/);
  return entries
    .flatMap((entry) => {
      const name = entry.name.toLowerCase();
      const all = `${name} ${entry.kind} ${entry.detail ?? ''}`.toLowerCase();
      // eslint-disable-next-line holdfast/no-message-matching -- The user's own search.
      if (!words.some((word) => name.includes(word)) || !words.every((word) => all.includes(word))) return [];
      return { entry, rank: name === wanted ? 0 : name.startsWith(wanted) ? 1 : 2 };
    })
    .sort((a, b) => a.rank - b.rank || collator.compare(a.entry.name, b.entry.name))
    .map(({ entry }) => entry);
}
