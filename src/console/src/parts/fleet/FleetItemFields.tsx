import {
  Button,
  Checkbox,
  Fieldset,
  Group,
  Select,
  SimpleGrid,
  Stack,
  TagsInput,
  Text,
  TextInput,
} from '@mantine/core';
import type { FleetItem } from '../../api/fleet';
import { defaultEngine, engineChoices } from '../database/engines';
import { itemKinds, kindOf, withKind, type ItemKind } from './fleetItems';

interface Props {
  items: FleetItem[];
  problemOf: (field: string) => string | undefined;
  onChange: (items: FleetItem[]) => void;
}

/** The fleet items of the policy form. */
export function FleetItemFields({ items, problemOf, onChange }: Props) {
  return (
    <Fieldset legend="Fleet items">
      <Stack gap="md">
        {items.map((item, at) => (
          <Stack key={at} gap={4} role="group" aria-label={`Fleet item ${at + 1}`}>
            <ItemFields item={item} onChange={(next) => onChange(items.map((old, i) => (i === at ? next : old)))} />
            <Group justify="space-between" wrap="nowrap">
              <Text size="xs" c="var(--bad)">
                {problemOf(`fleet[${at}]`)}
              </Text>
              <Button
                variant="default"
                flex="none"
                aria-label={`Remove fleet item ${at + 1}`}
                onClick={() => onChange(items.filter((_, i) => i !== at))}
              >
                Remove
              </Button>
            </Group>
          </Stack>
        ))}
        <Group>
          <Button variant="default" onClick={() => onChange([...items, { machines: '*', paths: [] }])}>
            Add fleet item
          </Button>
        </Group>
      </Stack>
    </Fieldset>
  );
}

type TextKey = 'name' | 'machines' | 'label' | 'command' | 'file' | 'minSize' | 'image' | 'database' | 'data';

function ItemFields({ item, onChange }: { item: FleetItem; onChange: (item: FleetItem) => void }) {
  const kind = kindOf(item);
  // The key that determines the kind must stay while it is empty.
  const text = (key: TextKey, label: string, placeholder: string) => (
    <TextInput
      label={label}
      placeholder={placeholder}
      spellCheck={false}
      value={item[key] ?? ''}
      onChange={({ currentTarget: { value } }) =>
        onChange({ ...item, [key]: value || key === kind ? value : undefined })
      }
    />
  );
  const list = (key: 'paths' | 'exclude', label: string, placeholder: string) => (
    <TagsInput
      label={label}
      placeholder={item[key]?.length ? undefined : placeholder}
      splitChars={[]}
      value={item[key] ?? []}
      onChange={(value) => onChange({ ...item, [key]: value })}
    />
  );
  return (
    <>
      <SimpleGrid cols={{ base: 1, sm: 4 }}>
        <Select
          label="Kind"
          data={itemKinds}
          value={kind}
          allowDeselect={false}
          onChange={(value) => onChange(withKind(item, value as ItemKind))}
        />
        {text('machines', 'Machines', 'any, or a pattern such as web-*')}
        {text('label', 'With label', 'any')}
        {text('name', 'Item name', 'its kind')}
      </SimpleGrid>
      <SimpleGrid cols={{ base: 1, sm: kind === 'database' ? 3 : 2 }}>
        {kind === 'paths' && list('paths', 'Paths', '/home or C:\\Users')}
        {(kind === 'paths' || kind === 'wholeMachine') && list('exclude', 'Exclude', '*.tmp')}
        {kind === 'command' && text('command', 'Command', 'mysqldump shop')}
        {kind === 'command' && text('file', 'Save its output as', 'shop.sql')}
        {kind === 'command' && text('minSize', 'Minimum size', 'none, or a size such as 10M')}
        {kind === 'image' && text('image', 'Device or image file', '/dev/vg/vm')}
        {kind === 'database' && (
          <>
            {text('database', 'Database name', 'orders')}
            {text('data', 'Data directory', '/var/lib/postgresql/15/main')}
            <Select
              label="Engine"
              data={engineChoices}
              value={item.engine ?? defaultEngine}
              allowDeselect={false}
              onChange={(engine) => onChange({ ...item, engine })}
            />
          </>
        )}
      </SimpleGrid>
      {item.sqlServer && (
        <Text size="xs">
          SQL Server backs up {item.sqlServer.database} into this path (experimental). Edit its settings as YAML.
        </Text>
      )}
      {kind !== 'image' && kind !== 'database' && (
        <Checkbox
          label="Allow a backup without data"
          checked={item.allowEmpty ?? false}
          onChange={(event) => onChange({ ...item, allowEmpty: event.currentTarget.checked })}
        />
      )}
    </>
  );
}
