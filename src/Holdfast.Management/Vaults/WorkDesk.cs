using System.Collections.Concurrent;
using Holdfast.Cluster;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Histories;
using Holdfast.Management.Jobs;
using Holdfast.Management.People;
using Holdfast.Model.Retention;

namespace Holdfast.Management.Vaults;

/// <summary>Work on vaults that takes its time: a node says what it would do, and does it as a job of its own.</summary>
internal sealed class WorkDesk(VaultDesk vaults, JobDesk jobs)
{
    private static readonly Dictionary<string, string> KeepAll = new() { ["last"] = "unlimited" }; // A prune job forgets by rules; this one shall forget nothing.
    private readonly ConcurrentDictionary<string, string> _changing = new(StringComparer.Ordinal);

    /// <summary>Checks a vault.</summary>
    /// <exception cref="HoldfastException">What the node says of the job.</exception>
    public Task<VaultWorkAnswer> CheckAsync(string name, CheckAsked asked, Person by, CancellationToken cancellationToken) =>
        BeginAsync(name, "check", asked.Node, new CheckJob(VaultOf(name), asked.Read), by, cancellationToken);

    /// <summary>Restores one snapshot to a scratch directory and verifies it.</summary>
    /// <exception cref="HoldfastException">Code <c>request.invalid</c>, or what the node says of the job.</exception>
    public Task<VaultWorkAnswer> VerifyAsync(string name, VerifyRequest request, Person by, CancellationToken stop)
    {
        var id = Ids([request.Snapshot ?? ""])[0];
        if (request.Scratch?.StartsWith('/') != true)
            throw new HoldfastException(
                ErrorKind.Invalid, "request.invalid", "scratch: must be an absolute path.", "Nothing was changed.");
        var job = new ProofJob(VaultOf(name), request.Scratch, null, null, [], null) { Snapshot = id };
        return BeginAsync(name, "verify", request.Node, job, by, stop);
    }

    /// <summary>Removes what no snapshot needs.</summary>
    /// <exception cref="HoldfastException">What the node says.</exception>
    public Task<VaultWorkAnswer> PruneAsync(string name, PruneAsked asked, Person by, CancellationToken cancellationToken)
    {
        var job = new PruneJob(VaultOf(name), KeepAll, MaxUnused: asked.MaxUnused);
        return asked.DryRun ? PreviewAsync(name, asked.Node, new(VaultWorkKind.Prune, MaxUnused: job.MaxUnused), cancellationToken) : BeginAsync(name, "prune", asked.Node, job, by, cancellationToken);
    }

    /// <summary>Deletes the snapshots in the trash, then removes what none needs any more.</summary>
    public async Task<VaultWorkAnswer> EmptyTrashAsync(string name, PruneAsked asked, Person by, CancellationToken stop)
    {
        var job = new PruneJob(VaultOf(name), KeepAll, MaxUnused: asked.MaxUnused) { EmptyTrash = true };
        var work = new VaultWork(VaultWorkKind.Prune, MaxUnused: job.MaxUnused, All: true);
        return asked.DryRun
            ? await PreviewAsync(name, asked.Node, work, stop)
            : await BeginAsync(name, "empty-trash", asked.Node, job, by, stop);
    }

    /// <summary>Forgets snapshots by rules, then removes what none needs any more.</summary>
    /// <exception cref="HoldfastException">Code <c>forget.invalid</c>, or what the node says.</exception>
    public async Task<VaultWorkAnswer> ForgetAsync(string name, ForgetAsked asked, Person by, CancellationToken stop)
    {
        if (asked.Keep is not { Count: > 0 } keep) throw new HoldfastException(ErrorKind.Invalid, "forget.invalid", "keep: needs at least one rule; otherwise every snapshot would be forgotten.", "Add a rule such as daily: \"7\".");
        var text = asked.Delay ?? UndoPeriod.Default;
        var job = new PruneJob(VaultOf(name), keep, asked.GroupBy, asked.Host, text)
        {
            IgnorePolicies = asked.IgnorePolicies,
        };
        if (!asked.DryRun)
            return await BeginAsync(name, "forget", asked.Node, job, by, stop);
        if (!Durations.TryParse(text, out var delay))
            throw new HoldfastException(
                ErrorKind.Invalid, "request.delay-invalid", $"delay: {Durations.Complaint(text)}", "Use 7d or 0s.");
        var work = new VaultWork(VaultWorkKind.Forget, job.Keep, job.GroupBy, job.Host, All: job.IgnorePolicies);
        var preview = await PreviewAsync(name, asked.Node, work, stop);
        return preview.Figures?["forgotten"] > 0
            ? preview with { Reason = $"{preview.Reason} {RetentionText.Undo(delay)}" }
            : preview;
    }

    /// <summary>Copies snapshots from another vault.</summary>
    /// <exception cref="HoldfastException">What the node says of the job.</exception>
    public Task<VaultWorkAnswer> CopyAsync(string name, CopyAsked asked, Person by, CancellationToken cancellationToken) =>
        BeginAsync(name, "copy", asked.Node, new CopyJob(VaultOf(name), VaultOf(asked.From), Ids(asked.Snapshots)), by, cancellationToken);

    /// <summary>Copies what a vault needs to begin with.</summary>
    /// <exception cref="HoldfastException">What the node says.</exception>
    public Task<VaultWorkAnswer> SeedAsync(string name, SeedAsked asked, Person by, CancellationToken cancellationToken)
    {
        var job = new CopyJob(VaultOf(name), VaultOf(asked.From), [], new(asked.Nodes ?? [], asked.SharedVolumes ?? []));
        return asked.DryRun ? PreviewAsync(name, asked.Node, job.ToWork(), cancellationToken) : BeginAsync(name, "seed", asked.Node, job, by, cancellationToken);
    }

    /// <summary>Repairs a part of a vault.</summary>
    /// <exception cref="HoldfastException">Code <c>repair.invalid</c>, or what the node says.</exception>
    public Task<VaultWorkAnswer> RepairAsync(string name, RepairAsked asked, Person by, CancellationToken cancellationToken)
    {
        if (asked.Part == "heal")
            return BeginAsync(name, "repair", asked.Node, HealJobOf(name, asked), by, cancellationToken);
        if (asked.From is not null) throw Invalid($"from: does not apply to part {asked.Part}.", "Set part to heal.");
        var job = asked.Part switch
        {
            "index" => new RepairJob(VaultOf(name), RepairPart.Index, [], ReadAllPacks: asked.All),
            "packs" when Ids(asked.Packs) is { Count: > 0 } packs => new RepairJob(VaultOf(name), RepairPart.Packs, packs),
            "packs" => throw Invalid("packs: is missing.", "Run a vault check to list the damaged packs."),
            "snapshots" => new RepairJob(VaultOf(name), RepairPart.Snapshots, Ids(asked.Snapshots), Forget: asked.All),
            _ => throw Invalid(
                $"part: is '{asked.Part}'; it must be heal, index, packs or snapshots.",
                "Repair them in this order."),
        };
        return asked.DryRun ? PreviewAsync(name, asked.Node, job.ToWork(), cancellationToken) : BeginAsync(name, "repair", asked.Node, job, by, cancellationToken);
    }

    /// <summary>Says that a run is over: the catalogue of the vault that it changed is made anew.</summary>
    public void Tell(string job)
    {
        if (_changing.TryRemove(job, out var vault)) vaults.Outdate(vault);
    }

    private CheckJob HealJobOf(string name, RepairAsked asked) => asked switch
    {
        { DryRun: true } => throw Invalid("dryRun: does not apply to heal, which only adds files.", "Check the vault."),
        { From: { } from } when from != name => new(VaultOf(name), Subset: null) { HealFrom = [VaultOf(from)] },
        _ => throw Invalid("from: must name another vault.", "Choose one that has a copy of the data."),
    };

    private JobVault VaultOf(string name) => vaults.Require(name).ToJobVault();

    private async Task<VaultWorkAnswer> BeginAsync(string name, string what, string? node, IWritableJob options, Person by, CancellationToken cancellationToken)
    {
        var vault = vaults.Require(name);
        var place = node ?? vaults.NodeFor(vault);
        var (operation, job) = await jobs.BeginAsync(what, place, options, by, cancellationToken);
        _changing[job] = vault.Name;
        return new VaultWorkAnswer(operation, job, $"Job {job} started for vault {vault.Name} on {place}.");
    }

    private async Task<VaultWorkAnswer> PreviewAsync(string name, string? node, VaultWork work, CancellationToken cancellationToken)
    {
        var told = await vaults.LookAsync(vaults.Require(name), node, new LookRequest(LookKind.WorkPreview, Work: work), cancellationToken);
        return work.Kind switch
        {
            VaultWorkKind.Forget => WorkPreviews.Of(LookOutput.Read(PreviewHelpers.PreviewForget, told)),
            VaultWorkKind.Prune => WorkPreviews.Of(LookOutput.Read(PreviewHelpers.PreviewPrune, told)),
            VaultWorkKind.Seed => WorkPreviews.Of(LookOutput.Read(PreviewHelpers.PreviewSeed, told)),
            _ => WorkPreviews.Of(LookOutput.Read(PreviewHelpers.PreviewRepair, told)),
        };
    }

    // A name such as latest is another snapshot's as soon as there is a newer one.
    private static IReadOnlyList<string> Ids(IReadOnlyList<string>? ids) => ids?.FirstOrDefault(id => id.Length == 0 || !id.All(char.IsAsciiHexDigit)) is { } bad
        ? throw new HoldfastException(ErrorKind.Invalid, "request.invalid", $"'{bad}' is not a valid ID.", "Nothing was changed.") : ids ?? [];

    private static HoldfastException Invalid(string message, string hint) => new(ErrorKind.Invalid, "repair.invalid", message, hint);
}
