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
        InstantTreeRestore restore,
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
        restore = restore with { Selection = selection };
        var choices = Choosing
            .SelectMany(option => Values(option).Select(value => $"{option}={value}"))
            .Concat(restore.OwnershipByName == true ? ["--ownership-by-name"] : [])
            .Concat(restore.ReplacesSource ? ["--replace-source"] : []);
        return new(restore.Target, access.ForRecovery(run))
        {
            SnapshotNames = [snapshot],
            WantsLatest = SnapshotChoice.Parse(snapshot).IsLatest,
            Filter = filter,
            Use = restore.Use,
            Identity = string.Join('\0', ["files", restore.Directory.Trim('/'), .. choices]),
            BuildAsync = restore.BuildAsync,
            FindDifferenceAsync = restore.FindDifferenceAsync,
        };

        string[] Values(string option) =>
            given.TryGetValue(option, out var found)
                ? [.. run.Parsed.GetResult(found)!.Tokens.Select(token => token.Value)]
                : [];
    }
}
