import { Text } from '@mantine/core';
import { useLayoutEffect, useRef } from 'react';
import type { LogPage } from '../../../generated/api';
import { moment } from '../format';
import './logs.css';

interface Props {
  log: LogPage;
  label: string;
  empty: string;
}

/** A log as plain text. It stays at its end unless the reader has scrolled up. */
export function LogLines({ log, label, empty }: Props) {
  const box = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (isAtEnd.current) box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [log.lines]);
  return (
    <>
      {log.missing.map((gap) => (
        <Text key={gap.reason} role="status" size="sm" c="var(--warn)">
          {gap.reason}
        </Text>
      ))}
      {log.lines.length === 0 && log.missing.length === 0 && (
        <Text size="sm" c="dimmed">
          {empty}
        </Text>
      )}
      {log.lines.length > 0 && (
        <pre
          ref={box}
          className="mono log-lines"
          role="region"
          aria-label={label}
          tabIndex={0}
          onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
            isAtEnd.current = scrollHeight - scrollTop - clientHeight < 20;
          }}
        >
          {log.lines.map((line, index) => (
            <span key={index} className={line.source === 'events' ? 'log-event' : undefined}>
              <span className="log-origin" title={line.estimated ? 'Printed at this time or earlier' : undefined}>
                {`${moment(line.at, 'seconds')}${line.estimated ? '~' : ''} ${line.node} ${line.source}: `}
              </span>
              {`${line.text}\n`}
            </span>
          ))}
        </pre>
      )}
    </>
  );
}
