import { Autocomplete, Checkbox } from '@mantine/core';
import type { ScenarioOption } from '../../../generated/api';
import { withLabels } from '../fieldLabels';
import { scenarioLabels } from '../restore/labels';
import { SnapshotPicker } from '../SnapshotPicker';

interface Props {
  vault: string;
  options: ScenarioOption[];
  values: Record<string, string>;
  onChange: (values: Record<string, string>) => void;
}

export function ScenarioOptions({ vault, options, values, onChange }: Props) {
  return options.map(({ name, label, description, placeholder, required, suggestions }) => {
    const value = values[name] ?? '';
    const set = (text: string) => onChange({ ...values, [name]: text });
    const texts = { label, description: withLabels(description, scenarioLabels(options)) };
    if (name === 'snapshot')
      return (
        <SnapshotPicker
          key={name + vault}
          label={label}
          description="The default is the newest."
          vault={vault}
          value={value}
          onChange={set}
        />
      );
    return placeholder ? (
      <Autocomplete
        key={name}
        {...texts}
        required={required}
        data={suggestions}
        spellCheck={false}
        value={value}
        onChange={set}
      />
    ) : (
      <Checkbox
        key={name}
        {...texts}
        checked={value === 'true'}
        onChange={(event) => set(event.currentTarget.checked ? 'true' : '')}
      />
    );
  });
}
