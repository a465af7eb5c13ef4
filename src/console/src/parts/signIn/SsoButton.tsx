import { Button } from '@mantine/core';
import { useGet } from '../../api/hooks';
import { ProblemNote } from '../ProblemNote';
import { usePlace } from '../router';
import { ssoLink, ssoProblem } from './sso';

/** A link, not a form: the content security policy would block a form's redirect to the provider. */
export function SsoButton() {
  const startUrl = useGet('/session/options').data?.ssoUrl;
  const { path, query } = usePlace();
  return (
    <>
      <ProblemNote error={ssoProblem(query)} />
      {startUrl && (
        <Button component="a" href={ssoLink(startUrl, path, query)} variant="default" size="sm">
          Use single sign-on
        </Button>
      )}
    </>
  );
}
