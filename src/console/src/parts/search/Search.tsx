import { Modal, Text, TextInput, UnstyledButton } from '@mantine/core';
import { useHotkeys } from '@mantine/hooks';
import { useEffect, useId, useRef, useState, type KeyboardEvent } from 'react';
import { count } from '../format';
import { SearchIcon } from '../icons';
import { go } from '../router';
import { matching } from './ranking';
import { useNames } from './useNames';

const mostShown = 20;

/** The header's search over names. */
export function Search() {
  const [opened, setOpened] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  // A guest's screen takes its own keys, and leaving an open dialog would discard its form.
  useHotkeys(
    [['mod+K', () => document.querySelector('[role=dialog], .vm-screen:focus') || setOpened(true)]],
    ['CANVAS'],
  );
  const close = () => {
    setOpened(false);
    button.current?.focus();
  };
  return (
    <>
      <UnstyledButton
        ref={button}
        className="search-button"
        aria-label="Search names"
        aria-keyshortcuts="Control+K"
        onClick={() => setOpened(true)}
      >
        <SearchIcon size={16} aria-hidden />
        <Text span size="sm" visibleFrom="sm" flex={1}>
          Search names
        </Text>
        <Text span size="xs" visibleFrom="sm" aria-hidden>
          Ctrl+K
        </Text>
      </UnstyledButton>
      {opened && <SearchDialog onClose={close} />}
    </>
  );
}

function SearchDialog({ onClose }: { onClose: () => void }) {
  const id = useId();
  const [query, setQuery] = useState('');
  const [cursor, setCursor] = useState(0);
  const { names, loading, failed } = useNames();
  const matches = matching(names, query);
  const shown = matches.slice(0, mostShown);
  const active = Math.min(cursor, shown.length - 1);
  useEffect(() => {
    document.getElementById(`${id}-${active}`)?.scrollIntoView({ block: 'nearest' });
  }, [id, active]);

  const open = (to: string) => {
    onClose();
    go(to);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (!shown[active] || event.nativeEvent.isComposing) return;
    if (event.key === 'Enter') open(shown[active].to);
    else if (event.key === 'ArrowDown') setCursor((active + 1) % shown.length);
    else if (event.key === 'ArrowUp') setCursor((active + shown.length - 1) % shown.length);
    else return;
    event.preventDefault();
  };

  return (
    <Modal
      opened
      onClose={onClose}
      title={<Text fw={600}>Search names</Text>}
      centered={false}
      size="lg"
      returnFocus={false}
    >
      <TextInput
        role="combobox"
        aria-label="Name"
        aria-controls={id}
        aria-expanded={shown.length > 0}
        aria-activedescendant={active < 0 ? undefined : `${id}-${active}`}
        placeholder="Role, job, machine, vault, page…"
        autoComplete="off"
        spellCheck={false}
        autoFocus
        data-autofocus
        value={query}
        onChange={(event) => {
          setQuery(event.currentTarget.value);
          setCursor(0);
        }}
        onKeyDown={onKeyDown}
      />
      <Text size="xs" c="dimmed" my="xs" role="status" aria-busy={loading}>
        {loading ? 'Loading names…' : query.trim() && `${count(matches.length, 'match', 'matches')}.`}
        {matches.length > mostShown && ` The first ${mostShown} are shown.`}
        {failed.length > 0 && ` Could not search ${failed.join(', ')}.`}
      </Text>
      <div id={id} role="listbox" aria-label="Matches" className="search-results" hidden={shown.length === 0}>
        {shown.map(({ kind, name, detail, to }, i) => (
          <div key={i} id={`${id}-${i}`} role="option" aria-selected={i === active} onClick={() => open(to)}>
            <bdi>{name}</bdi>
            <small>{detail ? `${kind} · ${detail}` : kind}</small>
          </div>
        ))}
      </div>
    </Modal>
  );
}
