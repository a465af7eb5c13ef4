using System.Text.Json;
using Holdfast.Agent.Logins;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Looks;

/// <summary>Looks at volumes and vaults with the product's own commands.</summary>
internal static class NodeLook
{
    /// <summary>Looks here.</summary>
    /// <param name="runDirectory">Where this agent's socket is: what the cluster knows of shared volumes is asked there.</param>
    /// <returns>JSON, or JSON lines.</returns>
    /// <exception cref="HoldfastException">What the command says, or codes <c>look.invalid</c>, <c>look.too-long</c>, <c>look.timeout</c>, <c>look.incomplete</c>.</exception>
    public static async Task<byte[]> HereAsync(LookRequest request, string runDirectory, VaultLogins logins, TimeProvider time, CancellationToken cancellationToken)
    {
        if (request.Kind == LookKind.Directories)
            return JsonSerializer.SerializeToUtf8Bytes(await DirectoryLister.ListAsync(request.Path ?? "/", request.User, time, cancellationToken), ApiJson.Default.DirectoryListing);
        if (request.Kind == LookKind.DatabaseServers) return JsonSerializer.SerializeToUtf8Bytes(RunningDatabases.Find("/proc"), ApiJson.Default.IReadOnlyListRunningDatabase);
        var (answer, warnings) = await OwnCommand.RunAsync(ArgumentsOf(request, runDirectory), logins, time, cancellationToken);
        if (request is { Kind: LookKind.Snapshots, Snapshot: null }) RequireAll(warnings);
        return answer;
    }

    /// <summary>The command line of a look.</summary>
    /// <exception cref="HoldfastException">Code <c>look.invalid</c>.</exception>
    internal static string[] ArgumentsOf(LookRequest request, string runDirectory)
    {
        if (request.Kind == LookKind.Volumes) return ["volumes", "--json", "--run-dir", runDirectory];
        if (request.Kind == LookKind.RecoveryScenarios) return ["recover", "scenarios", "--json", "--run-dir", runDirectory];
        if (request.Kind == LookKind.UnfinishedRecoveries) return ["recover", "unfinished", "--json"];
        if (request.Kind == LookKind.Probe) return ["vault", "probe", "--json", "--give-up-after", "5s", "--vault", Given(request.Vault, "vault")];
        string[] vault = ["--json", "--vault", Given(request.Vault, "vault"), "--password-file", Given(request.PasswordFile, "passwordFile")];
        string[] inside = request.Inside ? ["--inside"] : [];
        return request.Kind switch
        {
            LookKind.Snapshots => ["snapshots", "--trash", .. vault, .. request.Snapshot is { } only ? (string[])["--", only] : []],
            LookKind.Databases => ["database", "list", .. vault],
            LookKind.Find => ["find", .. vault, "--", Given(request.Path, "path")],
            LookKind.Differences => ["diff", .. vault, "--", Given(request.Other, "other"), Given(request.Snapshot, "snapshot")],
            LookKind.Keys => ["vault", "key", "list", .. vault],
            LookKind.WorkPreview when request.Work is { } work => [.. work.Command(vault, rehearse: true)],
            LookKind.RecoveryPlan when request.Recovery is { } recovery =>
            [
                "recover", "plan", .. vault, "--run-dir", runDirectory, .. recovery.Cluster is { } cluster ? (string[])[$"--cluster={cluster}"] : [],
                .. recovery.Options?.Select(option => $"--set={option.Key}={option.Value}") ?? [], "--", Given(recovery.Scenario, "scenario"),
            ],
            LookKind.Statistics => ["stats", .. vault],
            LookKind.Files => ["ls", .. vault, .. inside, "--", Given(request.Snapshot, "snapshot"), request.Path ?? "/"],
            LookKind.RestorePreview when request.Database is { } database => [.. database.Command(Given(request.Target, "target")), .. vault, "--dry-run", .. database.Names()],
            LookKind.RestorePreview =>
            [
                "restore", .. vault, .. inside, "--dry-run", "--target", Given(request.Target, "target"),
                .. (request.Paths ?? []).SelectMany(path => (string[])["--include", path]), "--", Given(request.Snapshot, "snapshot"),
            ],
            _ => throw new HoldfastException(ErrorKind.Invalid, "look.invalid", "kind: is not supported."),
        };
    }

    private static string Given(string? value, string name) => !string.IsNullOrEmpty(value) ? value : throw new HoldfastException(ErrorKind.Invalid, "look.invalid", $"{name}: is missing.");

    /// <summary>Refuses half a list: somebody takes it for the whole, and would forget what is not in it.</summary>
    /// <param name="warnings">What the command said on standard error.</param>
    /// <exception cref="HoldfastException">Code <c>look.incomplete</c>.</exception>
    internal static void RequireAll(string warnings)
    {
        var missing = warnings.Split('\n').Where(line => line.Contains(LookRequest.LeftOut, StringComparison.Ordinal)).ToList();
        if (missing is not [var first, ..]) return;
        throw new HoldfastException(
            ErrorKind.Conflict, "look.incomplete", $"{(missing.Count == 1 ? "A snapshot" : $"{missing.Count} snapshots")} cannot be read: {first.Replace("warning: ", "", StringComparison.Ordinal).TrimEnd('.')}.",
            "The previous snapshot list is kept. Run 'holdfast vault check' to find the damage.");
    }
}
