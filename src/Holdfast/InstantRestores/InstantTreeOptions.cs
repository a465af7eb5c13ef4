using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Vaults;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Recoveries.InstantRestores;

namespace Holdfast.Cli.InstantRestores;

/// <summary><c>holdfast restore SNAPSHOT[:DIR] --target DIR --instant</c></summary>
internal static class InstantTreeOptions
{
    private static readonly string[] Unsupported =
    [
        "--verify",
        "--delete",
        "--no-sparse",
        "--ownership-by-name",
        "--dry-run",
        "--inside",
        "--overwrite",
    ];

    private static readonly string[] Choosing =
    [
        "--include",
        "--iinclude",
        "--exclude",
        "--iexclude",
        "--host",
        "--path",
        "--tag",
        "--volume",
    ];

    public static InstantRestoreRequest Request(
        Invocation run,
        string snapshot,
        string target,
        VaultAccess access,
        SnapshotFilter filter
    )
    {
        var given = run.Parsed.CommandResult.Command.Options.Where(run.Has).ToDictionary(option => option.Name);
        if (Array.Find(Unsupported, given.ContainsKey) is { } name)
            throw new UsageException("invalid", $"{name} cannot be combined with --instant.", "Remove one of them.");

        var selection = new RestoreSelection
        {
            Includes = new(Values("--include")),
            IncludesIgnoringCase = new(Values("--iinclude"), ignoreCase: true),
            Excludes = new(Values("--exclude")),
            ExcludesIgnoringCase = new(Values("--iexclude"), ignoreCase: true),
        };
        var directory = SnapshotChoice.Parse(snapshot).Path;
        var choices = Choosing.SelectMany(option => Values(option).Select(value => $"{option}={value}"));
        var restore = new InstantTreeRestore(run.ForRecovery(), directory, selection);
        return new(target, access.ForRecovery(run))
        {
            SnapshotNames = [snapshot],
            WantsLatest = SnapshotChoice.Parse(snapshot).IsLatest,
            Filter = filter,
            Identity = string.Join('\0', ["files", directory.Trim('/'), .. choices]),
            BuildAsync = restore.BuildAsync,
            FindDifferenceAsync = (vault, found, token) => restore.FindDifferenceAsync(vault, found, target, token),
        };

        string[] Values(string option) =>
            given.TryGetValue(option, out var found)
                ? [.. run.Parsed.GetResult(found)!.Tokens.Select(token => token.Value)]
                : [];
    }
}
