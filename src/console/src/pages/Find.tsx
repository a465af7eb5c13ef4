import { Button, Group, Select, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { queries, useList } from '../api/hooks';
import { SearchResults } from '../parts/find/SearchResults';
import { PageFrame } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';
import { setQuery, usePlace } from '../parts/router';

// Each search starts a process that loads a vault's index.
const maxVaultsAtOnce = 4;

/** Finds files in the backups. The search is in the address, so that Back returns to it. */
export function Find() {
  const { query } = usePlace();
  const [searched, searchedVault] = [query.get('pattern') ?? '', query.get('vault')];
  const vaults = useList('/vaults');
  const names = vaults.items.map(({ name }) => name);
  const byDefault = names.length <= maxVaultsAtOnce ? names : [];
  const [vault, setVault] = useState(searchedVault);
  const [text, setText] = useState(searched);
  const ready = text.trim() !== '' && (vault !== null || names.length <= maxVaultsAtOnce);
  const search = () => {
    void queries.resetQueries({ queryKey: ['file-search', text.trim()] });
    setQuery({ vault, pattern: text.trim() });
  };
  return (
    <PageFrame title="Find a file">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (ready) search();
        }}
      >
        <Group gap="xs" align="flex-end">
          <TextInput
            label="Name"
            description="Any part of it, in any case. With a slash, any part of the path."
            w={400}
            value={text}
            onChange={(event) => setText(event.currentTarget.value)}
            spellCheck={false}
          />
          {names.length > 1 && (
            <Select
              label="Vault"
              w={180}
              placeholder={byDefault.length > 0 ? 'All vaults' : 'Choose one'}
              allowDeselect
              data={names}
              value={vault}
              onChange={setVault}
            />
          )}
          <Button type="submit" size="sm" disabled={!ready}>
            Find
          </Button>
        </Group>
      </form>
      <ProblemNote error={vaults.error} />
      {!vaults.pending && !vaults.error && names.length === 0 && <Text size="sm">No vaults are registered.</Text>}
      {searched &&
        (searchedVault ? [searchedVault] : byDefault).map((name) => (
          <SearchResults key={`${name}/${searched}`} vault={name} text={searched} />
        ))}
    </PageFrame>
  );
}
