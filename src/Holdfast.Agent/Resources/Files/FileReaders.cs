using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Services;
using Holdfast.Agent.Resources.Vaults;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Accounts;
using static Holdfast.Agent.Resources.Files.FilesResourceType;

namespace Holdfast.Agent.Resources.Files;

/// <summary>Checks that the resources which depend on a <c>files</c> resource can read its files.</summary>
internal static class FileReaders
{
    private const uint RootGroup = 0;

    /// <summary>A stored resource whose owner and mode stay is not checked, so that its role stays editable.</summary>
    public static async Task<List<SpecProblem>> CheckAsync(
        RoleSpec role,
        ResourceSpec files,
        NodeCheckContext context,
        CancellationToken cancellationToken
    )
    {
        var (owner, mode) = (OwnerOf(files), ModeOf(files));
        var stored = context.Present?.Resources.FirstOrDefault(old => old.Name == files.Name && old.Type == TypeName);
        if (stored is not null && (OwnerOf(stored), ModeOf(stored)) == (owner, mode))
            return [];

        List<SpecProblem> problems = [];
        foreach (var reader in role.Resources.Where(other => other.DependsOn.Contains(files.Name)))
        {
            var user = await FindUserAsync(role, reader, context.Node, cancellationToken);
            if (user is null || CanRead(Account.Find(user), Account.Find(owner), Convert.ToInt32(mode, 8)))
                continue;
            problems.Add(
                new(
                    ResourceProperties.PathOf(role, files, "mode"),
                    $"is {mode} and the owner is {owner}, so {reader.Name}, which runs as {user}, could not read the "
                        + $"files; set owner: {user}, or a mode that lets it read."
                )
            );
        }

        return problems;
    }

    private static bool CanRead(Account? reader, Account? owner, int mode) =>
        reader is { IsRoot: true }
        || ((UnixFileMode)mode).HasFlag(
            reader is null ? UnixFileMode.OtherRead
            : reader.UserId == owner?.UserId ? UnixFileMode.UserRead
            : reader.Groups.Contains(RootGroup) ? UnixFileMode.GroupRead
            : UnixFileMode.OtherRead
        );

    /// <returns>Null for root, and for a resource that runs no program.</returns>
    private static async Task<string?> FindUserAsync(
        RoleSpec role,
        ResourceSpec resource,
        NodeName node,
        CancellationToken cancellationToken
    )
    {
        if (ServiceResourceType.UnitOf(resource) is { } name)
        {
            var (facts, _) = await ServiceResourceType.LoadAsync(name, node, cancellationToken);
            return facts?.Unit["User"] is { Length: > 0 } user ? user : null;
        }

        return resource.Type switch
        {
            "process" or "script" or VaultServerType.TypeName => RunAs.Of(resource, node).User,
            PostgresKeys.Type => PostgresSettings.Find(role)?.User,
            _ => null,
        };
    }
}
