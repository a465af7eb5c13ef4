using System.Text.Json;
using Holdfast.Agent.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Agent.Looks;

/// <summary>Answers <c>POST /v1/nodes/{node}/look</c> on this node.</summary>
internal sealed class NodeLook(
    LookRequest look,
    LocalHelpers helpers,
    Func<ClusterView> view,
    TimeProvider time,
    CancellationToken cancellationToken
)
{
    private VaultTarget Vault => new(Given(look.Vault, "vault"), Given(look.PasswordFile, "passwordFile"));

    private string Snapshot => Given(look.Snapshot, "snapshot");

    /// <returns>A <see cref="LookOutput"/>.</returns>
    /// <exception cref="HoldfastException">The helper's error, or a code <c>look.*</c>.</exception>
    public Task<byte[]> RunAsync() =>
        look.Kind switch
        {
            LookKind.Directories => ListDirectoriesAsync(),
            LookKind.DatabaseServers => Task.FromResult(
                JsonSerializer.SerializeToUtf8Bytes(
                    RunningDatabases.Find("/proc"),
                    ApiJson.Default.IReadOnlyListRunningDatabase
                )
            ),
            LookKind.Volumes => CallAsync(ListingHelpers.ListVolumes, new(helpers.RunDirectory)),
            LookKind.ReplayRisks when look.Server is { } server => CallAsync(ListingHelpers.FindReplayRisks, server),
            LookKind.LogObstacles when look.Server is { } server => CallAsync(ListingHelpers.FindLogObstacles, server),
            LookKind.SourceSize when look.Source is { Paths: not null } source && source.Paths.All(Path.IsPathRooted) =>
                MeasureAsync(source),
            LookKind.Probe => ProbeAsync(Given(look.Vault, "vault")),
            LookKind.Usage => CallAsync(ListingHelpers.MeasureVault, new(Given(look.Vault, "vault"), "")),
            LookKind.Snapshots => ListSnapshotsAsync(),
            LookKind.Databases => CallAsync(ListingHelpers.ListDatabases, new(Vault, look.NewestWalOnly)),
            LookKind.Keys => CallAsync(ListingHelpers.ListKeys, Vault),
            LookKind.Statistics => CallAsync(ListingHelpers.CountSnapshots, Vault),
            LookKind.Files => CallAsync(
                ListingHelpers.ListFiles,
                new(Vault, Snapshot, look.Path ?? "/", look.Inside, look.InsideOptions)
            ),
            LookKind.Find => CallAsync(ListingHelpers.FindFiles, new(Vault, Given(look.Path, "path"))),
            LookKind.Search => CallAsync(ListingHelpers.SearchFiles, new(Vault, Given(look.Path, "path"), look.Until)),
            LookKind.Differences => CallAsync(
                ListingHelpers.CompareSnapshots,
                new(Vault, Given(look.Other, "other"), Snapshot)
            ),
            LookKind.RestorePreview => PreviewRestoreAsync(Vault, Given(look.Target, "target")),
            LookKind.WorkPreview when look.Work is { } work => PreviewWorkAsync(new(Vault, work)),
            LookKind.Retention => PreviewRetentionAsync(look.Retention ?? new()),
            LookKind.Presence => ComparePointsAsync(view(), time.GetUtcNow()),
            LookKind.RecoveryScenarios => CallAsync(PlanningHelpers.ListScenarios, new(helpers.RunDirectory)),
            LookKind.UnfinishedRecoveries => ListUnfinishedAsync(),
            LookKind.RecoveryPlan when look.Recovery is { Scenario: null or "" } => throw Invalid(
                "scenario: is missing."
            ),
            LookKind.RecoveryPlan when look.Recovery is { } recovery => CallAsync(
                PlanningHelpers.PlanRecovery,
                new(Vault, recovery, helpers.RunDirectory)
            ),
            _ => throw Invalid("kind: is not supported."),
        };

    /// <summary>Refuses a partial list, because its reader would forget the snapshots that it lacks.</summary>
    /// <exception cref="HoldfastException">Code <c>look.incomplete</c>.</exception>
    internal static void RequireAll(IEnumerable<HelperWarning> warnings)
    {
        if (
            warnings.Where(warning => warning.Kind == HelperWarningKind.ItemOmitted).ToList()
            is not [var first, ..] missing
        )
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "look.incomplete",
            $"{(missing.Count == 1 ? "A snapshot" : $"{missing.Count} snapshots")} cannot be read: {first.Message.TrimEnd('.')}.",
            "The previous snapshot list is kept. Run 'holdfast vault check' to find the damage."
        );
    }

    private static string Given(string? value, string name) =>
        string.IsNullOrEmpty(value) ? throw Invalid($"{name}: is missing.") : value;

    private static HoldfastException Invalid(string message) => new(ErrorKind.Invalid, "look.invalid", message);

    private async Task<byte[]> ListDirectoriesAsync() =>
        JsonSerializer.SerializeToUtf8Bytes(
            await DirectoryLister.ListAsync(look.Path ?? "/", look.User, time, cancellationToken),
            ApiJson.Default.DirectoryListing
        );

    private Task<byte[]> MeasureAsync(SourceQuery source) =>
        DirectoryLister.AccountOf(look.User) is { } account
            ? helpers.CallWithAccountAsync(account, ListingHelpers.MeasureSource, source, cancellationToken)
            : CallAsync(ListingHelpers.MeasureSource, source);

    // Only the helper can say why a vault is unreachable.
    private async Task<byte[]> ProbeAsync(string location) =>
        await DirectoryProbe.FindVaultAsync(location, time, cancellationToken) is { } directory
            ? LookOutput.Write(new($"The vault {directory} is reachable."), ListingHelpers.ProbeVault.ResultType)
            : await CallAsync(ListingHelpers.ProbeVault, new(location, ""));

    private async Task<byte[]> ListSnapshotsAsync()
    {
        List<HelperWarning> warnings = [];
        var list = look is { Snapshot: null, Catalog: { Known: not null } query }
            ? await CallAsync(ListingHelpers.ListCatalogPage, new(Vault, query), warnings.Add)
            : await CallAsync(ListingHelpers.ListSnapshots, new(Vault, look.Snapshot, look.FindImage), warnings.Add);
        if (look.Snapshot is null)
            RequireAll(warnings);
        return list;
    }

    // An open console page asks every member again and again, and almost none has a journal.
    private Task<byte[]> ListUnfinishedAsync() =>
        Path.Exists(Path.Join(NodePaths.Journals(Environment.GetEnvironmentVariable), NodePaths.CurrentJournal))
            ? CallAsync(PlanningHelpers.ListUnfinished, new())
            : Task.FromResult(LookOutput.Write([], PlanningHelpers.ListUnfinished.ResultType));

    private Task<byte[]> PreviewRestoreAsync(VaultTarget vault, string target) =>
        look.Database switch
        {
            null => CallAsync(
                PreviewHelpers.PreviewRestore,
                new(
                    vault,
                    Snapshot,
                    target,
                    look.Paths ?? [],
                    look.Inside,
                    look.InsideOptions,
                    look.OwnershipByName,
                    look.ReplaceSource
                )
            ),
            { Only: null } => CallAsync(PreviewHelpers.PreviewDatabaseRestore, new(vault, look.Database, target)),
            _ => CallAsync(PreviewHelpers.PreviewDatabaseDump, new(vault, look.Database, target)),
        };

    private Task<byte[]> PreviewRetentionAsync(RetentionQuery query) =>
        CallAsync(
            RetentionHelpers.Preview,
            new(Vault, RetentionScope.ContextOf(view(), Vault.Location, query.Job, time.GetUtcNow()), query)
        );

    private Task<byte[]> ComparePointsAsync(ClusterView cluster, DateTimeOffset now)
    {
        var context = RetentionScope.ContextOf(cluster, Vault.Location, job: null, now) with
        {
            Claims = null,
            Presence = PresenceScope.ContextOf(cluster, Vault.Location, look.Expected),
        };
        return CallAsync(RetentionHelpers.ComparePoints, new(Vault, context));
    }

    private Task<byte[]> PreviewWorkAsync(WorkPreviewRequest request) =>
        request.Work.Kind switch
        {
            VaultWorkKind.Forget => CallAsync(
                PreviewHelpers.PreviewForget,
                request with
                {
                    Policies = RetentionScope.PoliciesIn(view(), Vault.Location),
                }
            ),
            VaultWorkKind.Prune => CallAsync(PreviewHelpers.PreviewPrune, request),
            VaultWorkKind.Seed => CallAsync(PreviewHelpers.PreviewSeed, request),
            VaultWorkKind.Copy => throw Invalid("work: a copy has no preview."),
            _ => CallAsync(PreviewHelpers.PreviewRepair, request),
        };

    private Task<byte[]> CallAsync<TRequest, TResult>(
        HelperCall<TRequest, TResult> call,
        TRequest request,
        Action<HelperWarning>? onWarning = null
    )
        where TResult : class =>
        helpers.CallAsync(
            call,
            request,
            [look.Vault, look.PasswordFile, look.Work?.From, look.Work?.FromPasswordFile],
            onWarning,
            cancellationToken
        );
}
