import { describe, expect, it } from 'vitest';
import { formOf, mistakesOf, placeholderOf, settingsOf } from './nodeSettings';

const defaults = { diskFreePercent: 5, memoryFreePercent: 4, storeMilliseconds: 350 };
const names = ['description', 'jobs', 'bandwidth', 'diskFreePercent', 'memoryFreePercent', 'storeMilliseconds', 'power', 'secondAddress', 'vote'];
const empty = formOf({});

describe('the form of what a node is set to', () => {
  it('sends what it shows', () => {
    const settings = { description: 'rack 4', jobs: 2, bandwidth: 10 * 2 ** 20, diskFreePercent: 10, memoryFreePercent: null, storeMilliseconds: 200, power: 'fence_apc ip=10.0.0.7 plug=3', secondAddress: '10.1.0.2', vote: 'never' };

    expect(formOf(settings)).toEqual({ description: 'rack 4', jobs: '2', bandwidth: '10MiB', diskFreePercent: '10', memoryFreePercent: '', storeMilliseconds: '200', power: 'fence_apc ip=10.0.0.7 plug=3', secondAddress: '10.1.0.2', vote: 'never' });
    expect(settingsOf(formOf(settings), names)).toEqual({ ...settings, bandwidth: '10MiB' });
  });

  it('shows a size exactly, and sends it as typed', () => {
    const sent = (bandwidth: string) => settingsOf({ ...empty, bandwidth }, names).bandwidth;

    expect([1025, 1024, 1536 * 2 ** 20, 2 ** 40].map(bandwidth => formOf({ bandwidth }).bandwidth)).toEqual(['1025', '1KiB', '1536MiB', '1TiB']);
    expect([' 1.5 MB/s ', ''].map(sent)).toEqual(['1.5 MB/s', null]);
  });

  it('says what is wrong by its name, and nothing of what is left empty', () => {
    const wrong = { description: 'x'.repeat(201), jobs: '0', bandwidth: '', diskFreePercent: '51', memoryFreePercent: '1.5', storeMilliseconds: '351', power: 'reboot b', secondAddress: '10.1.0.2/24', vote: 'yes' };

    expect(Object.keys(mistakesOf(wrong, defaults)).sort()).toEqual(names.filter(name => name !== 'bandwidth').sort());
    expect(mistakesOf(empty, defaults)).toEqual({});
    expect(mistakesOf({ ...empty, storeMilliseconds: '350', jobs: '100' }, defaults)).toEqual({});
  });

  it('leaves a password as it is, which it cannot show', () => {
    expect(settingsOf({ ...empty, power: 'fence_apc' }, [...names, 'powerPassword'], 'sealed-1')).toMatchObject({ power: 'fence_apc', powerPassword: 'sealed-1' });
  });

  it('sends nothing that this node cannot be set to', () => {
    expect(settingsOf({ ...empty, jobs: '2', description: ' witness ' }, ['description'])).toEqual({ description: 'witness' });
  });

  it('shows what holds where nothing is set', () => {
    expect((['jobs', 'bandwidth', 'diskFreePercent', 'description'] as const).map(name => placeholderOf(name, defaults))).toEqual(['any number', 'no limit', '5', '']);
  });
});
