import { AppShell, Box, Burger, Group, Menu, ActionIcon, Text, UnstyledButton, useComputedColorScheme, useMantineColorScheme } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { useEffect, useState } from 'react';
import { useCell } from './api/cell';
import { queries, useGet } from './api/hooks';
import type { Session } from './api/management';
import { session } from './api/session';
import { call } from './api/world';
import { AsksForMe } from './parts/AsksForMe';
import { Banner } from './parts/Banner';
import { Lights } from './parts/Lights';
import { MoonIcon, SunIcon, UserIcon } from './parts/icons';
import { zoneName } from './parts/format';
import { PasswordDialog } from './parts/PasswordDialog';
import { Link, usePlace } from './parts/router';
import { SecondFactorDialog } from './parts/signIn/SecondFactorDialog';
import { Search } from './parts/search/Search';
import { Crashed } from './parts/Crashed';
import { connection } from './api/live';
import { PageTabs, TaskLinks } from './Navigation';
import { Pages } from './Pages';

async function signOut() {
  try {
    await call('DELETE /session', {});
  } finally {
    session.none();
    queries.clear();
  }
}

/** Header, navigation and the page. */
export function Shell({ person }: { person: Session }) {
  const [opened, { toggle, close }] = useDisclosure(false);
  const place = usePlace();
  const { state } = useCell(connection);
  const { setColorScheme } = useMantineColorScheme();
  const scheme = useComputedColorScheme('light');
  const [changing, setChanging] = useState<'password' | 'second-factor' | null>(null);
  const overview = useGet('/overview', {}, 30_000).data;
  useEffect(close, [place.path, close]);

  return (
    <AppShell transitionDuration={0} header={{ height: 48 }} navbar={{ width: 224, breakpoint: 'sm', collapsed: { mobile: !opened } }} padding={{ base: 'sm', sm: 'md' }}>
      <a className="skip" href="#page">Skip to content</a>
      <AppShell.Header>
        <Group h="100%" px="md" justify="space-between" wrap="nowrap" gap="sm">
          <Group gap="sm" wrap="nowrap" style={{ minWidth: 0 }}>
            <Burger opened={opened} onClick={toggle} hiddenFrom="sm" size="sm" aria-label={opened ? 'Close the navigation' : 'Open the navigation'} />
            <Link to="/" style={{ color: 'inherit', display: 'flex', alignItems: 'center', gap: 8, minWidth: 0 }}>
              <Box component="img" src="/favicon.svg" w={22} h={22} alt="" visibleFrom="sm" />
              <Text fw={650} truncate>{overview?.cluster.name ?? 'Holdfast'}</Text>
            </Link>
          </Group>
          <Group gap="xs" wrap="nowrap">
            <Search />
            <Lights overview={overview} connected={state === 'live'} />
            <ActionIcon visibleFrom="sm" aria-label={scheme === 'dark' ? 'Use light theme' : 'Use dark theme'} onClick={() => setColorScheme(scheme === 'dark' ? 'light' : 'dark')}>
              {scheme === 'dark' ? <SunIcon size={18} /> : <MoonIcon size={18} />}
            </ActionIcon>
            <Menu position="bottom-end">
              <Menu.Target>
                <UnstyledButton aria-label={`Signed in as ${person.name}`}><Group gap={6} wrap="nowrap"><UserIcon size={20} /><Text size="sm" visibleFrom="sm">{person.name}</Text></Group></UnstyledButton>
              </Menu.Target>
              <Menu.Dropdown>
                <Menu.Label>{person.name}, {person.level}</Menu.Label>
                <Menu.Item hiddenFrom="sm" onClick={() => setColorScheme(scheme === 'dark' ? 'light' : 'dark')}>{scheme === 'dark' ? 'Use light theme' : 'Use dark theme'}</Menu.Item>
                {!person.sso && <Menu.Item onClick={() => setChanging('password')}>Change password…</Menu.Item>}
                {!person.sso && <Menu.Item onClick={() => setChanging('second-factor')}>Second factor…</Menu.Item>}
                <Menu.Item onClick={() => void signOut()}>Sign out</Menu.Item>
              </Menu.Dropdown>
            </Menu>
          </Group>
        </Group>
      </AppShell.Header>
      <AppShell.Navbar className="nav" p="xs" style={{ overflowY: 'auto' }} aria-label="Tasks" data-opened={opened}>
        <TaskLinks overview={overview} onFollow={close} />
        <Text size="xs" c="dimmed" className="zone">Time zone: {zoneName()}</Text>
      </AppShell.Navbar>
      <AppShell.Main style={{ background: 'var(--hf-canvas)' }}>
        {changing === 'password' && <PasswordDialog person={person} onClose={() => setChanging(null)} />}
        {changing === 'second-factor' && <SecondFactorDialog person={person} onClose={() => setChanging(null)} />}
        <Banner />
        <AsksForMe overview={overview} />
        <PageTabs overview={overview} />
        <div id="page">
          <Crashed key={place.path}>
            <Pages />
          </Crashed>
        </div>
      </AppShell.Main>
    </AppShell>
  );
}
