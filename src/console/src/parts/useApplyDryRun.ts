import { useEffect, useState } from 'react';
import { executed } from '../api/acts';
import type { ApplyResponse } from '../api/cluster';
import { call } from '../api/world';

interface DryRun {
  of: string;
  answer?: ApplyResponse;
  error?: unknown;
}

/** What applying a configuration would change. Null until the result for this very text has arrived. */
export function useApplyDryRun(text: string): DryRun | null {
  const [result, setResult] = useState<DryRun | null>(null);
  useEffect(() => {
    const stop = new AbortController();
    const timer = setTimeout(() => {
      call('POST /apply', { params: { dryRun: true }, body: text, signal: stop.signal }).then(
        (answer) => setResult({ of: text, answer: executed(answer) }),
        (error: unknown) => {
          if (!stop.signal.aborted) setResult({ of: text, error });
        },
      );
    }, 400);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [text]);
  return result?.of === text ? result : null;
}
