using System.Net.Sockets;
using Holdfast.Agent.Access;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.VmBackups;

/// <summary>Decides whether a local account may read a guest through qemu. It gains no data that it could not read.</summary>
/// <param name="User">The account; null for root and for the agent's own.</param>
internal sealed record VmBackupAccess(ProcessUser? User)
{
    /// <summary>Returns null unless the socket's peer is root, the agent's account or the user of a backup job.</summary>
    public static VmBackupAccess? Identify(Socket socket, ClusterView view, NodeName node)
    {
        var peer = PeerCredentials.Of(socket);
        if (peer.UserId == 0 || peer.UserId == PeerCredentials.Own)
            return new(User: null);
        var users =
            from role in view.Roles.Values
            let job = JobReading.Find(role.Value)
            where job?.Job.Kind == BackupJob.Kind.Name
            select RunAs.Of(job!.Value.Resource, node).User;
        return users.Distinct().Any(user => Account.Find(user)?.UserId == peer.UserId)
            ? new(new ProcessUser(peer.UserId, peer.Groups[0], peer.Groups) { NoNewPrivileges = true })
            : null;
    }

    /// <summary>Returns why the account may not read the guest; null if it may.</summary>
    public async Task<string?> FindProblemAsync(ResourceSpec guest, CancellationToken cancellationToken)
    {
        foreach (var disk in User is null ? [] : guest.Phrases("disks"))
        {
            var test = new ProcessSpec("test", ["-r", disk]) { User = User };
            if ((await ProcessRunner.RunAsync(test, cancellationToken)).ExitCode != 0)
                return $"the job's user may not read {disk}";
        }

        return null;
    }
}
