import { useState } from 'react';
import { separate } from './serverWording';

interface Props {
  text: string | null | undefined;
}

/** The server's description of a problem, which may end with advice. Not for logs or users' text. */
export const Message = ({ text }: Props) => <ServerText {...separate(text ?? '', 'message')} />;

/** The server's advice. */
export const Hint = ({ text }: Props) => <ServerText {...separate(text ?? '', 'hint')} />;

function ServerText({ prose, shell }: ReturnType<typeof separate>) {
  const [opened, setOpened] = useState(false);
  if (!shell) return prose;
  return (
    <>
      {prose}{' '}
      <button type="button" className="disclosure" aria-expanded={opened} onClick={() => setOpened(!opened)}>
        Command-line advice
      </button>
      {opened && <code className="mono shell-advice">{shell}</code>}
    </>
  );
}
