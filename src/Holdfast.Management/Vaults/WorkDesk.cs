using System.Collections.Concurrent;
using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Api;
using Holdfast.Management.Jobs;
using Holdfast.Management.People;

namespace Holdfast.Management.Vaults;

/// <summary>Work on vaults that takes its time: a node says what it would do, and does it as a job of its own.</summary>
internal sealed class WorkDesk(VaultDesk vaults, JobDesk jobs)
{
    private const string KeepAll = "keep: { last: unlimited }"; // A prune job forgets by rules; this one shall forget nothing.
    private readonly ConcurrentDictionary<string, string> _changing = new(StringComparer.Ordinal);

    /// <summary>Checks a vault.</summary>
    /// <exception cref="HoldfastException">What the node says of the job.</exception>
    public Task<VaultWorkAnswer> CheckAsync(string name, CheckAsked asked, Person by, CancellationToken cancellationToken) =>
        BeginAsync(vaults.Require(name), "check", asked.Node, vault => [.. Own(vault, "check"), .. Line("read", asked.Read)], by, cancellationToken);

    /// <summary>Removes what no snapshot needs.</summary>
    /// <exception cref="HoldfastException">What the node says.</exception>
    public Task<VaultWorkAnswer> PruneAsync(string name, PruneAsked asked, Person by, CancellationToken cancellationToken) => asked.DryRun
        ? PreviewAsync(vaults.Require(name), asked.Node, new VaultWork(VaultWorkKind.Prune, MaxUnused: asked.MaxUnused), cancellationToken)
        : BeginAsync(vaults.Require(name), "prune", asked.Node, vault => [.. Own(vault, "prune"), KeepAll, .. Line("max-unused", asked.MaxUnused)], by, cancellationToken);

    /// <summary>Forgets snapshots by rules, then removes what none needs any more.</summary>
    /// <exception cref="HoldfastException">Code <c>forget.invalid</c>, or what the node says.</exception>
    public Task<VaultWorkAnswer> ForgetAsync(string name, ForgetAsked asked, Person by, CancellationToken cancellationToken)
    {
        if (asked.Keep is not { Count: > 0 } keep) throw new HoldfastException(ErrorKind.Invalid, "forget.invalid", "keep: needs at least one rule; otherwise every snapshot would be forgotten.", "Add a rule such as daily: \"7\".");
        return asked.DryRun
            ? PreviewAsync(vaults.Require(name), asked.Node, new VaultWork(VaultWorkKind.Forget, keep, asked.GroupBy, asked.Host), cancellationToken)
            : BeginAsync(vaults.Require(name), "forget", asked.Node, vault =>
            [
                .. Own(vault, "prune"), $"keep: {{ {string.Join(", ", keep.Select(rule => $"{JobDesk.Quoted(rule.Key)}: {JobDesk.Quoted(rule.Value)}"))} }}",
                .. Line("group-by", asked.GroupBy), .. Line("host", asked.Host), .. Line("delay", asked.Delay ?? UsualDelay),
            ], by, cancellationToken);
    }

    /// <summary>Copies snapshots from another vault.</summary>
    /// <exception cref="HoldfastException">What the node says of the job.</exception>
    public Task<VaultWorkAnswer> CopyAsync(string name, CopyAsked asked, Person by, CancellationToken cancellationToken)
    {
        var from = vaults.Require(asked.From);
        return WorkAsync(name, "copy", asked.Node, new VaultWork(VaultWorkKind.Copy, From: from.Location, FromPasswordFile: from.PasswordFile, Snapshots: Ids(asked.Snapshots)), dryRun: false, by, cancellationToken);
    }

    /// <summary>Copies what a vault needs to begin with.</summary>
    /// <exception cref="HoldfastException">What the node says.</exception>
    public Task<VaultWorkAnswer> SeedAsync(string name, SeedAsked asked, Person by, CancellationToken cancellationToken)
    {
        var from = vaults.Require(asked.From);
        return WorkAsync(name, "seed", asked.Node, new VaultWork(VaultWorkKind.Seed, From: from.Location, FromPasswordFile: from.PasswordFile, Nodes: asked.Nodes, SharedVolumes: asked.SharedVolumes), asked.DryRun, by, cancellationToken);
    }

    /// <summary>Repairs a part of a vault.</summary>
    /// <exception cref="HoldfastException">Code <c>repair.invalid</c>, or what the node says.</exception>
    public Task<VaultWorkAnswer> RepairAsync(string name, RepairAsked asked, Person by, CancellationToken cancellationToken)
    {
        var work = asked.Part switch
        {
            "index" => new VaultWork(VaultWorkKind.RepairIndex, All: asked.All),
            "packs" when Ids(asked.Packs) is { Count: > 0 } packs => new VaultWork(VaultWorkKind.RepairPacks, Packs: packs),
            "packs" => throw Invalid("packs: is missing.", "Run a vault check to list the damaged packs."),
            "snapshots" => new VaultWork(VaultWorkKind.RepairSnapshots, Snapshots: Ids(asked.Snapshots), All: asked.All),
            _ => throw Invalid($"part: is '{asked.Part}'; it must be index, packs or snapshots.", "Repair them in this order."),
        };
        return WorkAsync(name, "repair", asked.Node, work, asked.DryRun, by, cancellationToken);
    }

    /// <summary>Says that a run is over: the catalogue of the vault that it changed is made anew.</summary>
    public void Tell(string job)
    {
        if (_changing.TryRemove(job, out var vault)) vaults.Outdate(vault);
    }

    private const string UsualDelay = "7d"; // Long enough to notice that the rules were the wrong ones.

    private Task<VaultWorkAnswer> WorkAsync(string name, string what, string? node, VaultWork work, bool dryRun, Person by, CancellationToken cancellationToken) => dryRun
        ? PreviewAsync(vaults.Require(name), node, work, cancellationToken)
        : BeginAsync(vaults.Require(name), what, node, vault => JobDesk.Command(work.Command(["--vault", vault.Location, "--password-file", vault.PasswordFile], rehearse: false)), by, cancellationToken);

    private async Task<VaultWorkAnswer> BeginAsync(VaultRecord vault, string what, string? node, Func<VaultRecord, IEnumerable<string>> body, Person by, CancellationToken cancellationToken)
    {
        var place = node ?? vaults.NodeFor(vault);
        var (operation, job) = await jobs.BeginAsync(what, place, body(vault), by, cancellationToken);
        _changing[job] = vault.Name;
        return new VaultWorkAnswer(operation, job, $"Job {job} started for vault {vault.Name} on {place}.");
    }

    private async Task<VaultWorkAnswer> PreviewAsync(VaultRecord vault, string? node, VaultWork work, CancellationToken cancellationToken)
    {
        var told = await vaults.LookAsync(vault, node, new LookRequest(LookKind.WorkPreview, Work: work), cancellationToken);
        return work.Kind switch
        {
            VaultWorkKind.Forget => WorkPreviews.Of(JsonSerializer.Deserialize(told, MachineJson.Default.ForgetPlanned)!),
            VaultWorkKind.Prune => WorkPreviews.Of(JsonSerializer.Deserialize(told, MachineJson.Default.PrunePlanned)!),
            VaultWorkKind.Seed => WorkPreviews.Of(JsonSerializer.Deserialize(told, MachineJson.Default.SeedPlanned)!),
            _ => WorkPreviews.Of(JsonSerializer.Deserialize(told, MachineJson.Default.RepairPlanned)!),
        };
    }

    private static string[] Own(VaultRecord vault, string run) => [$"run: {run}", $"vault: {JobDesk.Quoted(vault.Location)}", $"password-file: {JobDesk.Quoted(vault.PasswordFile)}"];

    private static string[] Line(string key, string? value) => value is null ? [] : [$"{key}: {JobDesk.Quoted(value)}"];

    // A name such as latest is another snapshot's as soon as there is a newer one.
    private static IReadOnlyList<string>? Ids(IReadOnlyList<string>? ids) => ids?.FirstOrDefault(id => id.Length == 0 || !id.All(char.IsAsciiHexDigit)) is { } bad
        ? throw new HoldfastException(ErrorKind.Invalid, "request.invalid", $"'{bad}' is not a valid ID.", "Nothing was changed.") : ids;

    private static HoldfastException Invalid(string message, string hint) => new(ErrorKind.Invalid, "repair.invalid", message, hint);
}
