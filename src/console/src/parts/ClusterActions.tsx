import type { ClusterStatus } from '../api/cluster';
import { Act } from './Act';

const touches = ['/cluster', '/roles', '/jobs', '/overview'];

export function ClusterActions({ cluster }: { cluster: ClusterStatus }) {
  return (
    <>
      {cluster.maintenance && (
        <Act needs="DELETE /cluster/maintenance" touches={touches}>
          End maintenance
        </Act>
      )}
      <StopOrStart cluster={cluster} />
    </>
  );
}

/** Stops or starts all roles of the cluster. */
function StopOrStart({ cluster }: { cluster: ClusterStatus }) {
  if (cluster.stopped) {
    return (
      <Act key="start" needs="POST /cluster/start" touches={touches}>
        Start cluster
      </Act>
    );
  }
  const confirm = {
    title: `Stop cluster ${cluster.name}?`,
    children: 'All roles and jobs, including backups, stay offline until you start the cluster. The console stays up.',
    verb: 'Stop cluster',
    typed: cluster.name,
    danger: true,
  };
  return (
    <Act key="stop" needs="POST /cluster/stop" touches={touches} confirm={confirm}>
      Stop cluster…
    </Act>
  );
}
