// EngineTableTests generates this file from EngineCapabilities.All.
import engines from './engines.json';

export const defaultEngine = 'postgresql';

export const engineChoices = engines.map(({ name, title }) => ({ value: name, label: title }));

export const engineOf = (name: string | null | undefined) =>
  engines.find((engine) => engine.name === (name ?? defaultEngine));
