import type { NodeSettings, NodeSettingsAnswer, NodeSettingsInput } from '../api/cluster';

/** The form of a node's settings: texts as they are typed; empty is as by default. A password is none of them: what is typed here is kept as a draft. */
export type NodeSettingsForm = Record<Exclude<keyof NodeSettings, 'powerPassword' | 'revision'>, string>;

const shifts: Record<string, number> = { '': 0, K: 10, M: 20, G: 30, T: 40 };

/** The settings as texts. A bandwidth is in the largest unit that says it exactly. */
export const formOf = (settings: Partial<NodeSettings>): NodeSettingsForm => ({
  description: settings.description ?? '',
  jobs: text(settings.jobs),
  bandwidth: sizeText(settings.bandwidth),
  diskFreePercent: text(settings.diskFreePercent),
  memoryFreePercent: text(settings.memoryFreePercent),
  storeMilliseconds: text(settings.storeMilliseconds),
  power: settings.power ?? '',
  secondAddress: settings.secondAddress ?? '',
  vote: settings.vote ?? '',
});

/** What holds for a setting that is left empty. */
export function placeholderOf(name: keyof NodeSettings, defaults: Partial<NodeSettings>): string {
  const usual = defaults[name];
  if (usual !== null && usual !== undefined) return String(usual);
  return { jobs: 'any number', bandwidth: 'no limit', power: 'none', secondAddress: 'none', vote: 'if chosen' }[name as string] ?? '';
}

/** What is wrong with what was typed, by setting; the service judges again. */
export function mistakesOf(form: NodeSettingsForm, defaults: Partial<NodeSettings>): Partial<NodeSettingsForm> {
  const mistakes: Partial<NodeSettingsForm> = {};
  const within = (name: keyof NodeSettingsForm, least: number, most: number) => {
    const typed = form[name].trim();
    if (typed && !(/^\d+$/.test(typed) && Number(typed) >= least && Number(typed) <= most)) mistakes[name] = `A whole number from ${least} to ${most}.`;
  };
  if (form.description.trim().length > 200) mistakes.description = 'At most 200 characters.';
  if (form.power.trim() && !/^fence_[a-z0-9_]+( +[^ =]+=[^ ]*)*$/.test(form.power.trim())) mistakes.power = 'A fence agent and its options, such as fence_ipmilan ip=10.0.0.7 username=admin.';
  if (!/^[\da-f.:]*$/i.test(form.secondAddress.trim())) mistakes.secondAddress = 'An IP address without a prefix length, such as 10.1.0.7.';
  if (!['', 'never'].includes(form.vote.trim())) mistakes.vote = 'Either never, or empty.';
  within('jobs', 1, 100);
  within('diskFreePercent', 1, 50);
  within('memoryFreePercent', 1, 50);
  within('storeMilliseconds', 50, defaults.storeMilliseconds ?? Number.MAX_SAFE_INTEGER);
  return mistakes;
}

/** What is sent: all that this node can be set to; null makes it as by default. Only of a form without mistakes. */
export function settingsOf(form: NodeSettingsForm, names: NodeSettingsAnswer['names'], powerPassword: string | null = null): NodeSettingsInput {
  const all: Required<Omit<NodeSettingsInput, 'revision'>> = {
    description: form.description.trim() || null,
    jobs: number(form.jobs),
    bandwidth: form.bandwidth.trim() || null,
    diskFreePercent: number(form.diskFreePercent),
    memoryFreePercent: number(form.memoryFreePercent),
    storeMilliseconds: number(form.storeMilliseconds),
    power: form.power.trim() || null,
    powerPassword,
    secondAddress: form.secondAddress.trim() || null,
    vote: form.vote.trim() || null,
  };
  return Object.fromEntries(Object.entries(all).filter(([name]) => names.includes(name)));
}

function sizeText(size: number | null | undefined): string {
  if (size === null || size === undefined) return '';
  const [unit, shift] = Object.entries(shifts).reverse().find(([, bits]) => size % 2 ** bits === 0) ?? ['', 0];
  return `${size / 2 ** shift}${unit ? `${unit}iB` : ''}`;
}

const text = (value: number | null | undefined) => (value === null || value === undefined ? '' : String(value));

const number = (typed: string) => (typed.trim() ? Number(typed) : null);
