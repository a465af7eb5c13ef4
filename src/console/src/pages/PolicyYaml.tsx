import { Loader, Stack, Text } from '@mantine/core';
import { useEffect, useState } from 'react';
import type { Policy } from '../api/management';
import { call } from '../api/world';
import { ProblemNote } from '../parts/ProblemNote';
import { YamlEditor } from '../parts/YamlEditor';

interface Props {
  policy: Policy;
  onChange: (change: (before: Policy) => Policy) => void;
  /** Tells whether the text has changes that the policy does not have, so that it must not be applied. */
  onPending: (pending: boolean) => void;
}

/** A policy in the format of `holdfast apply`. The server writes and reads it. */
export function PolicyYaml({ policy, onChange, onPending }: Props) {
  const [initial] = useState(policy);
  const [written, setWritten] = useState<string | null>(null);
  const [typed, setTyped] = useState<string | null>(null);
  const [error, setError] = useState<unknown>(null);
  useEffect(() => {
    call('POST /policy-yaml/format', { body: initial }).then(({ yaml }) => setWritten(yaml), setError);
  }, [initial]);

  useEffect(() => {
    if (typed === null) return;
    const stop = new AbortController();
    const parse = async () => {
      const read = await call('POST /policy-yaml/parse', { body: typed, signal: stop.signal });
      if (stop.signal.aborted) return;
      setError(null);
      onChange(({ revision }) => ({ ...read, revision }));
      onPending(false);
    };
    const timer = setTimeout(() => parse().catch((thrown: unknown) => stop.signal.aborted || setError(thrown)), 300);
    onPending(true);
    return () => {
      clearTimeout(timer);
      stop.abort();
      onPending(false);
    };
  }, [typed, onChange, onPending]);

  if (written === null)
    return error ? <ProblemNote error={error} /> : <Loader size="sm" role="status" aria-label="Loading the YAML" />;
  return (
    <Stack gap="xs">
      <YamlEditor label="Policy as YAML" value={typed ?? written} onChange={setTyped} />
      <ProblemNote error={error} />
      {error !== null && (
        <Text size="sm" c="dimmed">
          The form keeps the last valid version until you fix this.
        </Text>
      )}
    </Stack>
  );
}
