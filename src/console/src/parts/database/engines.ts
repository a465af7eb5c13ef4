// A copy of EngineCapabilities.All. EngineTableTests fails when the two differ.
import engines from './engines.json';

export const defaultEngine = 'postgresql';

export const engineChoices = engines.map(({ name, title }) => ({ value: name, label: title }));

export const engineOf = (name: string | null | undefined) =>
  engines.find((engine) => engine.name === (name ?? defaultEngine));
