import { useEffect } from 'react';
import { go } from '../router';

export function Redirect({ to }: { to: string }) {
  useEffect(() => go(to, true), [to]);
  return null;
}
