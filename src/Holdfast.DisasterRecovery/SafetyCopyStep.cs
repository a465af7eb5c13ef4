using Holdfast.Agent.Resources.Disks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Vault.Locks;

namespace Holdfast.DisasterRecovery;

/// <summary>Saves a disk that this machine is about to erase. The journal keeps it from running after the first write.</summary>
internal static class SafetyCopyStep
{
    private const double BytesPerSecond = 100e6;

    public static ScenarioOption SkipOption { get; } =
        new(
            "no-safety-copy",
            "Skip the safety copy",
            "Do not save the disks' present contents before erasing them.",
            null
        );

    /// <summary>
    /// Adds a safety copy of each disk that holds data to a plan. One that cannot be saved blocks it.
    /// </summary>
    /// <param name="disks">Each with a name that is unique in the plan.</param>
    public static async Task<RecoveryPlan> AddAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        IReadOnlyDictionary<string, string> options,
        IReadOnlyList<(string Item, DiskFacts Disk)> disks,
        CancellationToken cancellationToken
    )
    {
        var used = disks.Where(one => !one.Disk.IsBlank || one.Disk.Content is not null).ToList();
        if (plan.Blockers.Count > 0 || used.Count == 0)
            return plan;
        if (!options.ContainsKey(SkipOption.Name))
            return Add(plan, used, await VaultSpace.ProbeAsync(context, cancellationToken));
        var losses = used.Select(one =>
            $"The contents of the disk for {one.Item} are lost. No safety copy is saved, because "
            + $"--{SkipOption.Name} is given."
        );
        return plan with { Warnings = [.. plan.Warnings, .. losses] };
    }

    /// <summary>The blocker for a disk that would be erased without its safety copy.</summary>
    public static string BlockerOf(string item, string why) =>
        $"No safety copy of the disk for {item} can be saved, because {why}. "
        + $"To erase the disk without one, add --{SkipOption.Name}.";

    /// <summary>The step for one disk, if the plan saves it. Put it between the disk's check and its first write.</summary>
    /// <param name="attach">Returns the disk's path.</param>
    /// <param name="isUndoable">Whether writing the copy back to that path undoes the recovery.</param>
    public static IEnumerable<ScenarioStep> For(
        RecoveryPlan plan,
        string item,
        Func<DisasterRecoveryContext, CancellationToken, Task<string>> attach,
        bool isUndoable = false
    )
    {
        if (!plan.Parameters.ContainsKey(KeyOf(item)))
            return [];
        string? undo = null;
        return
        [
            new(KeyOf(item), $"Save the present contents of the disk for {item} as a safety copy", RunAsync)
            {
                FindUndoAsync = (_, _) => Task.FromResult(undo),
            },
        ];

        async Task RunAsync(DisasterRecoveryContext context, CancellationToken stop)
        {
            var device = await attach(context, stop);
            var id = await SaveAsync(context, plan, item, device, stop);
            var vault = string.Join(' ', context.VaultArguments().Select(PlanText.Quote));
            if (isUndoable)
                undo = $"holdfast restore {id} --target {PlanText.Quote(device)} {vault}";
            else
                context.Say($"  Saved. To get the former contents: holdfast restore {id} --target FILE {vault}");
        }
    }

    /// <summary>The options that open this context's vault in a printed command.</summary>
    public static string[] VaultArguments(this DisasterRecoveryContext context) =>
        context is { VaultName: null, PasswordFile: ['/', ..] file }
            ? ["--vault", context.VaultLocation, "--password-file", file]
            : ["--vault", context.VaultName ?? context.VaultLocation];

    // The vault may share its disk with what an appliance serves, so a copy that could fill it is not tried.
    internal static RecoveryPlan Add(
        RecoveryPlan plan,
        IEnumerable<(string Item, DiskFacts Disk)> disks,
        VaultSpace space
    )
    {
        var (parameters, blockers, saved) = (plan.Parameters.ToDictionary(), plan.Blockers.ToList(), 0L);
        foreach (var (item, disk) in disks)
        {
            var why =
                disk.ReadError is { } error ? $"the disk is unreadable: {error}"
                : space is { Refusal: null, FreeBytes: { } free } && free < saved + disk.Bytes
                    ? $"it could fill the vault, which has {SizeText.Format(free)} free"
                : space.Refusal;
            if (why is not null)
            {
                blockers.Add(BlockerOf(item, why));
                continue;
            }

            parameters[KeyOf(item)] = "true";
            saved += disk.Bytes;
        }

        return plan with
        {
            Parameters = parameters,
            Blockers = blockers,
            EstimatedSeconds = plan.EstimatedSeconds + (saved / BytesPerSecond),
        };
    }

    private static string KeyOf(string item) => $"save:{item}";

    private static async Task<string> SaveAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        string item,
        string device,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var disk = await DiskInspector.InspectAsync(device, cancellationToken);
            var request = new SafetyCopyRequest(device, item, disk.Content is not null)
            {
                Cluster = plan.ClusterId.Length == 0 ? null : plan.ClusterId,
            };
            await using var held = await VaultLock.ShareAsync(context.Vault, context.Time, cancellationToken);
            var saved = await held.WhileHeldAsync(
                stop => SafetyCopies.SaveAsync(context.Vault, held, request, context.Time, stop),
                cancellationToken
            );
            return saved.ShortId;
        }
        catch (HoldfastException error)
        {
            throw new HoldfastException(
                error.Kind,
                error.Code,
                $"The safety copy of {device} failed, and the disk is unchanged. {error.Message}",
                $"To go on without one, cancel the recovery and repeat it with --{SkipOption.Name}.",
                error
            );
        }
    }
}
