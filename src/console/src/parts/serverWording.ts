// The server words its messages for the CLI. This rewords them for the console (ADR 128).

/** Commands that only show something, and the page that shows the same. */
export const views: [command: string, page: string][] = [
  ['role explain NAME', 'the page of role NAME'],
  ['role standby NAME', 'the page of role NAME'],
  ['events --role NAME', 'the events of role NAME'],
  ['job show NAME', 'the page of job NAME'],
  ['database status NAME', 'the page of database NAME'],
  ['fleet show NAME', 'the page of machine NAME'],
  ['node show NAME', 'the page of node NAME'],
  ['job list', 'Schedule jobs > Jobs'],
  ['vault list', 'Protect data > Vaults'],
  ['coverage', 'Protect data > Coverage'],
  ['history status', 'Administer > Settings'],
];

/** Commands for which the console has a control. */
export const actions: [command: string, instruction: string][] = [
  ['role start NAME', 'start role NAME'],
  ['role stop NAME --wait', 'stop role NAME'],
  ['job run NAME', 'run job NAME'],
  ['node resume NAME', 'resume node NAME'],
  ['role failback NAME', 'choose Fail back on the page of role NAME'],
  ['role failback NAME --no', 'choose Decline failback'],
  ['role maintenance NAME', 'choose Maintenance on the page of role NAME'],
  ['node evict NAME', 'evict node NAME'],
  ['role maintenance NAME --end', 'use the page of role NAME'],
  ['volume maintenance NAME --end', 'use Run services > Shared volumes'],
  ['cluster maintenance --end', 'use Manage cluster > Topology'],
  ['cluster start', 'use Manage cluster > Topology'],
  ['node join --witness', 'use Add machine under Manage cluster'],
  ['history move --nodes NAME', 'use Administer > Settings'],
  ['database reinit NAME --node NAME', 'reinitialize the member on the page of database NAME'],
  ['vault check --read-data', "run a check that reads all data, on the vault's page"],
];

export const cliFlag = /(?<![\w/-])--[a-z][a-z-]*/;

// A command with further arguments does something else, so it must end where the pattern does.
const whole = (command: string) =>
  `'?holdfast ${command.replaceAll('NAME', String.raw`(\w(?:[\w.,-]*\w)?)`)}(?:'|(?=[.,;)]*$|[.,;)]+\\s| \\())`;

const rules = [
  ...views.flatMap(([command, page]) => [
    [`\\b[Rr]un ${whole(command)}`, `open ${page}`],
    [whole(command), page],
  ]),
  ...actions.map(([command, instruction]) => [`(?:\\b[Rr]un:? |(?<=: |\\())${whole(command)}`, instruction]),
].map(([pattern, wording]) => ({ pattern: new RegExp(pattern!, 'g'), wording: wording! }));

// In "Choose another file, or add --overwrite", the first choice needs no shell.
const shellAlternative = /, or (?=(?:run|use|add|replace|restore) [^.]*(?<= )--[a-z])/g;

/** Replaces each command that the console can stand in for. */
export function reword(text: string): string {
  if (!text.includes('holdfast ')) return text;
  return rules.reduce(
    (before, { pattern, wording }) =>
      before.replace(pattern, (_, ...rest: unknown[]) => {
        const phrase = wording.replace('NAME', String(rest[0]));
        const startsSentence = /(^|\.\s)$/.test(before.slice(0, Number(rest.at(-2))));
        return startsSentence ? phrase.charAt(0).toUpperCase() + phrase.slice(1) : phrase;
      }),
    text,
  );
}

// In "It has no such device; see 'lsblk --fs'", only the second half is advice.
const shellReference = /; see (?='[^']* --[a-z])/g;
const advice =
  /^\s*('holdfast|Add|Check|Choose|Correct|First|For|Give|If|Install|List|Name|Omit|Or|Pass|Remove|Restore|Resume|Run|See|Set|To|Upgrade|Use|When)\b/;

/**
 * Separates the advice that still names a flag. Removing only the flag could turn a preview into a deletion.
 * A message's first sentence always stays, and so does any other that may state a cause or quote a program's output.
 */
export function separate(text: string, kind: 'message' | 'hint'): { prose: string; shell: string } {
  const parts = { prose: '', shell: '' };
  const sentences = reword(text)
    .replace(shellAlternative, '. Or ')
    .replace(shellReference, '. See ')
    .split(/(?<=\.)(?=\s+[A-Z'])|(?=\n)/);
  for (const [i, sentence] of sentences.entries()) {
    const isAdvice = kind === 'hint' || (i > 0 && advice.test(sentence));
    parts[isAdvice && cliFlag.test(sentence) ? 'shell' : 'prose'] += sentence;
  }
  return { prose: parts.prose.trim(), shell: parts.shell.trim() };
}
