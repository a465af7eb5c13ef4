import { Input } from '@mantine/core';
import { useId, useRef, useState } from 'react';
import { readPemFile } from './keyFiles';

interface Props<T> {
  label: string;
  description: string;
  parse: (text: string) => T | Promise<T>;
  /** Receives null while no valid file is chosen. */
  onChange: (value: T | null) => void;
}

/** Chooses a PEM file, and shows why it cannot be used. */
export function PemInput<T>({ label, description, parse, onChange }: Props<T>) {
  const id = useId();
  const [error, setError] = useState<string | null>(null);
  const latest = useRef<File | undefined>(undefined);
  const choose = async (file: File | undefined) => {
    latest.current = file;
    setError(null);
    onChange(null);
    try {
      const value = file ? await parse(await readPemFile(file)) : null;
      if (latest.current === file) onChange(value);
    } catch (thrown) {
      if (latest.current === file) setError(thrown instanceof Error ? thrown.message : 'The file cannot be read.');
    }
  };
  return (
    <Input.Wrapper id={id} label={label} description={description} error={error}>
      <div style={{ marginBlock: 6 }}>
        <input id={id} type="file" onChange={(event) => void choose(event.currentTarget.files?.[0])} />
      </div>
    </Input.Wrapper>
  );
}
