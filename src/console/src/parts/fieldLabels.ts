import type { InvalidKey } from '../../generated/api';

/** Maps a field of the API, such as `mail.to[1]`, to its label in a form. */
export type LabelOf = (field: string) => string | undefined;

export function labelsFrom(labels: Record<string, string>): LabelOf {
  const known = new Map(Object.entries(labels));
  return (field) => known.get(field.replace(/\[\d+\]$/, ''));
}

/** Names a form's field in place of the flag that stands for it. A command keeps its flags: it is meant for a shell. */
export const withLabels = (message: string, labelOf?: LabelOf): string =>
  // eslint-disable-next-line holdfast/no-message-matching -- Flags are stable names, and the result is only displayed.
  message.replace(/(?<!\w)'[^']*'|holdfast .*|(?<![\w/-])--([a-z][a-z-]*)(?: ID(?:,ID)?)?/g, (match, flag?: string) => {
    const label = flag && labelOf?.(flag);
    return label ? `“${label}”` : match;
  });

/** One line for each invalid key, under its label in the form; null if the form has none of them. */
export const describeKeys = (keys: InvalidKey[] = [], labelOf?: LabelOf): string | null =>
  keys.some(({ key }) => labelOf?.(key))
    ? keys.map(({ key, message }) => `${labelOf?.(key) ?? key} ${message}`).join('\n')
    : null;
