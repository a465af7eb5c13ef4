namespace Holdfast.Agent.Local;

/// <summary>Why a machine could not start an etcd member.</summary>
internal enum EtcdObstacle
{
    NotInstalled,
    PortInUse,
}
