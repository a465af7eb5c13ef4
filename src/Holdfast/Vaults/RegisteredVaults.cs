using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Vault.Backends;
using Registration = Holdfast.Contracts.Vaults.VaultInfo;

namespace Holdfast.Cli.Vaults;

/// <summary>Resolves the name of a registered vault. A vault in a directory of that name takes precedence.</summary>
internal static class RegisteredVaults
{
    // The lookup for a warning must not hold up a command that needs no agent. The limit includes loading the HTTP
    // client, which takes seconds on a busy node.
    private static readonly TimeSpan WarningLookupLimit = TimeSpan.FromSeconds(8);

    /// <summary>Completes a vault as it was written with its password source and, for a name, its registration.</summary>
    public static async Task<SelectedVault> ResolveAsync(
        Invocation run,
        VaultSelector selector,
        SelectedVault written,
        CancellationToken cancellationToken
    )
    {
        var name = written.Location;
        if (CanBeRegistered(run, name))
        {
            if (File.Exists(Path.Join(name, "config")))
                await WarnIfHiddenAsync(run, name, cancellationToken);
            else if (await TryFindAsync(run, name, cancellationToken) is { } registration)
                return await SelectAsync(run, selector, written, registration, cancellationToken);
        }

        return written with
        {
            Password = selector.FindPassword(run),
        };
    }

    /// <summary>Selects a job's vault by its registration, or else with the job's password file.</summary>
    public static async Task<SelectedVault> OfJobAsync(
        Invocation run,
        VaultSelector selector,
        JobVault vault,
        CancellationToken cancellationToken
    )
    {
        SelectedVault written = new(vault.Location, "the backup job");
        Registration? registration = null;
        try
        {
            var vaults = await run.Agent.CallAsync(VaultApi.List, cancellationToken);
            registration = vaults.FirstOrDefault(one => one.Location == vault.Location);
        }
        catch (HoldfastException) when (!SealedPassword.IsReference(vault.PasswordFile))
        {
            // A recovery must not depend on the management service.
        }

        return registration is null
            ? written with
            {
                Password = PasswordSource.OfFile(run, written.Origin, vault.PasswordFile),
            }
            : await SelectAsync(run, selector, written, registration, cancellationToken);
    }

    /// <summary>Warns if a word that is used as a directory is also the name of another vault.</summary>
    public static async Task WarnIfHiddenAsync(Invocation run, string name, CancellationToken cancellationToken)
    {
        if (!CanBeRegistered(run, name))
            return;
        using var limit = new CancellationTokenSource(WarningLookupLimit, run.Surroundings.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            if (
                await FindAsync(run, name, either.Token) is { } other
                && other.Location.TrimEnd('/') != Path.GetFullPath(name)
            )
            {
                run.Report.Warn(
                    $"Using the directory ./{name}, not the registered vault {name} at {other.Location}. "
                        + $"Write ./{name} or that location to choose one."
                );
            }
        }
        catch (Exception error)
            when (error is HoldfastException or OperationCanceledException && !cancellationToken.IsCancellationRequested
            )
        {
            // The directory is used whatever the answer would have been.
        }
    }

    public static bool HasAgent(Invocation run)
    {
        try
        {
            return File.Exists(run.Socket.Path);
        }
        catch (UsageException)
        {
            return false; // No socket can have that path.
        }
    }

    private static bool CanBeRegistered(Invocation run, string name) => EntityName.IsValid(name) && HasAgent(run);

    private static async Task<Registration?> FindAsync(
        Invocation run,
        string name,
        CancellationToken cancellationToken
    ) => (await run.Agent.CallAsync(VaultApi.List, cancellationToken)).FirstOrDefault(vault => vault.Name == name);

    // The word may be meant as a directory, and then the command must fail as it does without an agent.
    private static async Task<Registration?> TryFindAsync(
        Invocation run,
        string name,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var vaults = await run.Agent.CallAsync(VaultApi.List, cancellationToken);
            var found = vaults.FirstOrDefault(vault => vault.Name == name);
            if (found is null && !Directory.Exists(name))
            {
                var advice = NearestName.Of(name, vaults.Select(vault => vault.Name)) is { } nearest
                    ? $"Did you mean '{nearest}'?"
                    : "See 'holdfast vault list'.";
                run.Report.Warn($"'{name}' is neither a directory nor a registered vault. {advice}");
            }

            return found;
        }
        catch (HoldfastException error)
        {
            run.Report.Warn($"Cannot look up the vault name {name}, so it is taken as a directory. {error.Message}");
            return null;
        }
    }

    private static async Task<SelectedVault> SelectAsync(
        Invocation run,
        VaultSelector selector,
        SelectedVault written,
        Registration vault,
        CancellationToken cancellationToken
    )
    {
        await RequireLocalAsync(run, vault, cancellationToken);
        if (Directory.Exists(vault.Name) && vault.Location.TrimEnd('/') != Path.GetFullPath(vault.Name))
            run.Report.Warn(
                $"./{vault.Name} is not a vault. Using the registered vault {vault.Name} at {vault.Location}."
            );

        // A request for secrets is audited, so it is made only if there are any.
        var isSealed = SealedPassword.IsReference(vault.PasswordFile);
        var access =
            isSealed || vault.HasLogin
                ? await run.Agent.CallAsync(VaultApi.GetAccess.At(vault.Name), cancellationToken)
                : new VaultAccessInfo(vault.Location, vault.PasswordFile, null, null);
        var origin = $"the registration of {vault.Name}";
        return new(access.Location, written.Origin)
        {
            Name = vault.Name,
            Login = access.Login,
            SealedAs = isSealed ? vault.Name : null,
            Password = selector.FindTypedPassword(run)
                ?? (
                    access.Password is { } password
                        ? PasswordSource.OfSealed(origin, access.PasswordFile, password)
                        : PasswordSource.OfFile(run, origin, access.PasswordFile)
                ),
        };
    }

    // The same path on this node could be a different vault.
    private static async Task RequireLocalAsync(Invocation run, Registration vault, CancellationToken cancellationToken)
    {
        if (vault.Node is not { } node || VaultUrl.Parse(vault.Location) is not VaultUrl.Directory)
            return;
        if ((await run.Agent.CallAsync(AgentApi.Get, cancellationToken)).Node == node)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "vault.other-node",
            $"The vault {vault.Name} is the directory {vault.Location} on node {node}.",
            $"Run the command on {node}. If this node has the same directory mounted, name it by its path."
        );
    }
}
