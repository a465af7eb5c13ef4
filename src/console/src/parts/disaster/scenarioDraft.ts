import type { ScenarioInfo } from '../../../generated/api';

/** What the user has entered. A flag is `'true'` or empty. */
export interface ScenarioDraft {
  vault: string;
  node: string;
  cluster: string;
  options: Record<string, string>;
}

export const emptyDraft: ScenarioDraft = { vault: '', node: '', cluster: '', options: {} };

const optionsOf = (scenario: ScenarioInfo, draft: ScenarioDraft): Record<string, string> =>
  Object.fromEntries(
    scenario.options
      .map(({ name }) => [name, draft.options[name]?.trim() ?? ''] as const)
      .filter(([, value]) => value !== ''),
  );

export const isComplete = (scenario: ScenarioInfo, draft: ScenarioDraft) =>
  draft.vault !== '' && scenario.options.every(({ name, required }) => !required || name in optionsOf(scenario, draft));

export const requestOf = (scenario: ScenarioInfo, draft: ScenarioDraft) => ({
  scenario: scenario.name,
  vault: draft.vault,
  node: draft.node || null,
  cluster: draft.cluster.trim() || null,
  options: optionsOf(scenario, draft),
});
