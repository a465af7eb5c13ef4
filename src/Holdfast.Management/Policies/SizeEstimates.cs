using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>Adds the measurements of a policy's items to its preview. Pure.</summary>
internal static class SizeEstimates
{
    private const int MostNamed = 3;

    /// <param name="sizes">Each item of the policy; without a size if it was not measured.</param>
    /// <param name="freeBytesOf">Returns the free space of a vault, or null if that is unknown.</param>
    public static PolicyPreview AddTo(
        PolicyPreview preview,
        Policy policy,
        IReadOnlyList<(ProtectedThing Item, SourceSize? Size)> sizes,
        Func<string, long?> freeBytesOf
    )
    {
        if (sizes.All(one => one.Size is null))
            return preview;

        var byJobKey = sizes.ToLookup(one => one.Item.JobKey, one => one.Size);
        List<VaultFit> vaults =
        [
            .. from job in preview.Jobs
            where job is { Action: "create", Purpose: "backup" or "copy" }
            group job by job.Vault! into jobs
            select Fit(jobs.Key, [.. jobs.SelectMany(job => byJobKey[job.Thing!])], freeBytesOf(jobs.Key)),
        ];
        var (files, bytes) = (sizes.Sum(one => one.Size?.Files ?? 0), sizes.Sum(one => one.Size?.Bytes ?? 0));
        List<string> unmeasured = [.. sizes.Where(one => one.Size?.IsComplete != true).Select(one => one.Item.Key)];
        var tooSmall =
            from vault in vaults
            where vault.Fits == false
            select new PolicyProblem(
                policy.Vaults.Contains(vault.Vault) ? "vaults" : "copies",
                $"include {vault.Vault}, which has {SizeText.Format(vault.FreeBytes)} free. The first backups need "
                    + $"{SizeText.Format(vault.NewBytes)} before compression and deduplication, so they may not fit."
            );
        List<string> summary =
        [
            Total(files, bytes, unmeasured),
            .. vaults.Where(one => one.Fits != false).Select(Describe),
        ];
        return preview with
        {
            Size = new(files, bytes, unmeasured, vaults, summary),
            Warnings = [.. tooSmall, .. Unusable(sizes), .. Unmatched(policy, sizes), .. preview.Warnings],
        };
    }

    private static VaultFit Fit(string vault, List<SourceSize?> sizes, long? free)
    {
        var bytes = sizes.Sum(size => size?.Bytes ?? 0);
        var isKnown = free is not null && (bytes > free || sizes.TrueForAll(size => size?.IsComplete == true));
        return new(vault, bytes, free, isKnown ? bytes <= free : null);
    }

    // Another check names an item whose own directory cannot be listed.
    private static IEnumerable<PolicyProblem> Unusable(IReadOnlyList<(ProtectedThing Item, SourceSize? Size)> sizes) =>
        from one in sizes
        let finding = one.Size switch
        {
            { Denied: { } path } when !one.Item.Paths.Contains(path) =>
                $"whose backup would be incomplete: the policy's user cannot read {path}.",
            { IsComplete: true, Bytes: 0 } when one.Item is { AllowEmpty: false, Class.ReadsFiles: true } =>
                "which has no data to back up. It is empty, only a symlink, or wholly excluded.",
            _ => null,
        }
        where finding is not null
        select new PolicyProblem("things", $"include {DisplayNames.OfItem(one.Item.Key)}, {finding}");

    // An item can stand for many volumes. Its pattern is reported only if it matches on none of them.
    private static IEnumerable<PolicyProblem> Unmatched(
        Policy policy,
        IReadOnlyList<(ProtectedThing Item, SourceSize? Size)> sizes
    ) =>
        from declared in policy.Things.Index()
        from pattern in PatternsOf(declared.Item.Exclude, declared.Item.Exclusions)
        let users = sizes.Where(one => PatternsOf(one.Item.Exclude, one.Item.Exclusions).Contains(pattern)).ToList()
        where users.Count > 0
        where users.TrueForAll(one => one.Size is { IsComplete: true } size && size.Unmatched.Contains(pattern.Text))
        select new PolicyProblem($"things[{declared.Index}].{pattern.Key}", $"'{pattern.Text}' matches nothing now.");

    private static IEnumerable<(string Key, string Text)> PatternsOf(
        IEnumerable<string> exclude,
        BackupExclusions? exclusions
    ) =>
        exclude
            .Select(text => ("exclude", text))
            .Concat((exclusions?.IgnoringCase ?? []).Select(text => (BackupExclusions.IgnoringCaseKey, text)));

    private static string Total(long files, long bytes, List<string> unmeasured)
    {
        var total = $"{SizeText.Format(bytes)} in {files} {(files == 1 ? "file" : "files")}";
        var names = string.Join(", ", unmeasured.Take(MostNamed).Select(DisplayNames.OfItem));
        var others = unmeasured.Count > MostNamed ? $" and {unmeasured.Count - MostNamed} more" : "";
        return unmeasured.Count == 0
            ? $"The items have {total}."
            : $"The items have at least {total}. Not fully measured: {names}{others}.";
    }

    private static string Describe(VaultFit vault) =>
        vault switch
        {
            { FreeBytes: null } => $"The free space of vault {vault.Vault} is unknown.",
            { Fits: true } =>
                $"The first backups fit into vault {vault.Vault}, which has {SizeText.Format(vault.FreeBytes)} free.",
            _ => $"Vault {vault.Vault} has {SizeText.Format(vault.FreeBytes)} free, which may or may not be enough.",
        };
}
