import { useDraft } from '../parts/drafts';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { go } from '../parts/router';
import { browserZone } from '../parts/timeZone';
import { Summary } from './RoleEdit';

const example = `kind: Job
name: new-job
run: command
command: [/usr/bin/df, -h]
schedule: "0 2 * * *"
zone: ${browserZone()}
`;

export function NewJob() {
  const [text, setText, clear] = useDraft('new job', example);
  const leave = () => {
    clear();
    go('/jobs');
  };
  return (
    <PageFrame
      title="New job"
      trail={[{ to: '/jobs', text: 'Jobs' }]}
      lead="This example runs a command every night. To schedule backups, create a policy instead."
    >
      <Panel title="Job configuration">
        <Summary text={text} setText={setText} applied={leave} />
      </Panel>
    </PageFrame>
  );
}
