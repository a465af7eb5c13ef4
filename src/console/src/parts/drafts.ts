import { useCallback, useState } from 'react';

const prefix = 'holdfast.draft.';

/** State of a form that outlives a reload and a change of page. Never for secrets: the browser keeps it until the tab closes. */
export function useDraft<T>(key: string, initial: T): [T, (value: T | ((before: T) => T)) => void, () => void] {
  const [value, setValue] = useState<T>(() => read(key) ?? initial);
  const set = useCallback((next: T | ((before: T) => T)) => {
    setValue(before => {
      const after = typeof next === 'function' ? (next as (before: T) => T)(before) : next;
      saveDraft(key, after);
      return after;
    });
  }, [key]);
  const clear = useCallback(() => clearDraft(key), [key]);
  return [value, set, clear];
}

export function saveDraft(key: string, value: unknown) {
  try {
    sessionStorage.setItem(prefix + key, JSON.stringify(value));
  } catch {
    // Full or forbidden: the form works without.
  }
}

/** The key of the draft that `/new-role?draft=ID` opens. The space keeps it apart from those of existing roles. */
export const newRoleDraft = (id: string | null) => `role. new${id ?? ''}`;

export const policyDraftKey = (name: string) => `policy.${name}`;

export const clearDraft = (key: string) => sessionStorage.removeItem(prefix + key);

export const hasDraft = (key: string) => sessionStorage.getItem(prefix + key) !== null;

function read<T>(key: string): T | null {
  try {
    const text = sessionStorage.getItem(prefix + key);
    return text === null ? null : (JSON.parse(text) as T);
  } catch {
    return null;
  }
}
