import { Group, Loader, Text, Title } from '@mantine/core';
import { useEffect, useId, useRef, type ReactNode } from 'react';
import { Link } from '../router';
import './restore.css';

const titles = ['What', 'When', 'How', 'Where', 'Preview', 'Result'] as const;

interface Props {
  title: (typeof titles)[number];
  /** The choice that was made, and the address at which it can be changed. */
  chosen?: ReactNode;
  change?: string;
  /** Takes the focus, because the control that led here is gone. */
  current?: boolean;
  children?: ReactNode;
}

export function Step({ title, chosen, change, current, children }: Props) {
  const id = useId();
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    if (!current) return;
    heading.current?.focus({ preventScroll: true });
    heading.current?.closest('section')?.scrollIntoView({ block: 'nearest' });
  }, [current]);
  return (
    <section className="panel restore-step" aria-labelledby={id}>
      <header>
        <Title order={2} id={id} ref={heading} tabIndex={-1}>
          <span aria-hidden>{title === 'Result' ? '›' : titles.indexOf(title) + 1}</span>
          {title}
        </Title>
        <div className="restore-chosen">{chosen}</div>
        {change && (
          <Link to={change} aria-label={`Change ${title.toLowerCase()}`}>
            Change
          </Link>
        )}
      </header>
      {children && <div className="inside">{children}</div>}
    </section>
  );
}

export function Waiting({ children }: { children: string }) {
  return (
    <Group gap="xs" role="status" aria-busy>
      <Loader size="xs" />
      <Text size="sm">{children}</Text>
    </Group>
  );
}
