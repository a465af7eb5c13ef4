import { Alert, Button, Text } from '@mantine/core';
import { Component, type ReactNode } from 'react';

/** A fault in one page leaves the others usable. */
export class Crashed extends Component<{ children: ReactNode }, { error: Error | null }> {
  state = { error: null as Error | null };

  static getDerivedStateFromError = (error: Error) => ({ error });

  render() {
    const { error } = this.state;
    if (error === null) return this.props.children;
    // A new version was installed and the parts of the old one are gone.
    // eslint-disable-next-line holdfast/no-message-matching -- Browsers give this error no code.
    const renewed = /dynamically imported module|module script/i.test(error.message);
    return (
      <Alert color="red" variant="outline" role="alert" title={renewed ? 'The console was updated' : 'This page failed to load'}>
        <Text size="sm">{renewed ? 'Reload the page to continue.' : `${error.message}. Other pages are not affected.`}</Text>
        <Button mt="sm" variant="default" onClick={() => window.location.reload()}>Reload</Button>
      </Alert>
    );
  }
}
