import { TextInput, type TextInputProps } from '@mantine/core';
import { withValue, type Keys, type SyncDraft } from './syncDraft';

export interface FormProps {
  draft: SyncDraft;
  edit: (change: (text: string) => string) => void;
}

/** A text input for one key of the document. */
export function Field({ form, keys, ...input }: { form: FormProps; keys: Keys } & Omit<TextInputProps, 'form'>) {
  return (
    <TextInput
      {...input}
      spellCheck={false}
      value={form.draft.text(...keys)}
      onChange={({ currentTarget: { value } }) => form.edit((text) => withValue(text, keys, value))}
    />
  );
}
