using System.ComponentModel;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Processes;
using FileAccess = Holdfast.Agent.Resources.Processes.FileAccess;

namespace Holdfast.Agent.Jobs;

/// <summary>Checks on a node that a job's account can read its password files.</summary>
internal static class PasswordFileCheck
{
    private static readonly RunOptions Limit = new() { TimeLimit = TimeSpan.FromSeconds(5) };

    /// <summary>A missing file is accepted, because it may be on a disk that is mounted elsewhere now.</summary>
    public static async Task<IReadOnlyList<SpecProblem>> RunAsync(
        RoleSpec role,
        ResourceSpec resource,
        NodeCheckContext context,
        CancellationToken cancellationToken
    )
    {
        var user = RunAs.Of(resource, context.Node).User;
        if (Account.Find(user) is not { } account)
            return [];

        // The job may never run on this node, so what was accepted before does not block another change.
        var accepted = context.Present?.Resources.FirstOrDefault(other =>
            other.Name == resource.Name && RunAs.Of(other, context.Node).User == user
        );
        List<SpecProblem> problems = [];
        foreach (var (key, path) in FilesOf(resource).Except(accepted is null ? [] : FilesOf(accepted)))
        {
            if (
                path.StartsWith('/')
                && File.Exists(path)
                && FileAccess.WhyNotReadable(path, account) is { } reason
                && await IsDeniedAsync(path, account, cancellationToken)
            )
            {
                problems.Add(
                    new(
                        ResourceProperties.PathOf(role, resource, key),
                        $"{path} {reason} on node {context.Node}; set the job's user, or let {user} read the file."
                    )
                );
            }
        }

        return problems;
    }

    private static IEnumerable<(string Key, string Path)> FilesOf(ResourceSpec resource) =>
        from key in (string[])["password-file", "from-password-file", CheckJob.HealPasswordsKey]
        from path in new JobOptionsReader("", resource.Properties).List(key)
        select (key, path);

    // An ACL can grant what the mode denies.
    private static async Task<bool> IsDeniedAsync(string path, Account account, CancellationToken cancellationToken)
    {
        var test = new ProcessSpec("/bin/sh", ["-c", "test -r \"$1\"", "sh", path])
        {
            User = Environment.IsPrivilegedProcess ? ProcessUser.Of(account) : null,
            WorkingDirectory = "/",
            InheritEnvironment = false,
        };
        try
        {
            return (await ProcessRunner.RunAsync(test, Limit, cancellationToken)).ExitCode == 1;
        }
        catch (Exception exception) when (exception is Win32Exception or TimeoutException)
        {
            return false;
        }
    }
}
