/** Maps a field of the API, such as `mail.to[1]`, to its label in a form. */
export type LabelOf = (field: string) => string | undefined;

export function labelsFrom(labels: Record<string, string>): LabelOf {
  const known = new Map(Object.entries(labels));
  return (field) => known.get(field.replace(/\[\d+\]$/, ''));
}

/** A quoted command keeps its flags, because it is meant for a shell. */
const withFlagLabels = (text: string, labelOf: LabelOf): string =>
  text.replace(/(?<!\w)'[^']*'|holdfast .*|(?<![\w/-])--([a-z][a-z-]*)/g, (match, flag?: string) => {
    const label = flag && labelOf(flag);
    return label ? `“${label}”` : match;
  });

/** Replaces the field that each line of a validation error starts with, and flags that stand for a field. */
export const withLabels = (text: string, labelOf: LabelOf): string =>
  withFlagLabels(text, labelOf).replace(/^([\w.[\]-]+):? /gm, (start, field: string) => {
    const label = labelOf(field);
    return label === undefined ? start : `${label} `;
  });
