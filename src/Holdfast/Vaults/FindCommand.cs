using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Workers.Vaults;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast find</c></summary>
internal static class FindCommand
{
    public static Verb Create()
    {
        var (access, filter) = (new VaultAccess(), new SnapshotChoiceOptions());
        var patterns = new Argument<string[]>("PATTERN") { Description = "File name patterns with * and ?. A pattern with a slash matches the whole path.", Arity = ArgumentArity.OneOrMore };
        var snapshots = Arguments.Repeated("--snapshot", "Search only this snapshot.", "SNAPSHOT");
        snapshots.Aliases.Add("-s");
        var ignoreCase = new Option<bool>("--ignore-case") { Description = "Ignore case." };
        ignoreCase.Aliases.Add("-i");
        var details = new Option<bool>("--long") { Description = "Show permissions, owner, size and modification time." };
        details.Aliases.Add("-l");
        return filter.AddTo(access.AddTo(new Verb("find", "Find files in snapshots.", "holdfast find '*.conf' --vault /srv/vault", "holdfast find -l '/etc/*/passwd' --host web1 --vault /srv/vault") { patterns, snapshots, ignoreCase, details }))
            .Does(async (run, cancellationToken) =>
            {
                await using var opened = await access.OpenAsync(run, cancellationToken);
                var browser = new SnapshotBrowser(
                    await opened.ReadableAsync(cancellationToken), run.Report.Warn, run.Surroundings.Time);
                var (all, incomplete) = await LockedVault.ListAsync(
                    run, opened.Repository, run.Get(snapshots), cancellationToken);
                var matched = false;
                foreach (var snapshot in await filter.ChooseAsync(run, all, run.Get(snapshots), cancellationToken))
                {
                    var first = true;
                    await foreach (var found in browser.FindAsync(snapshot, run.Get(patterns), run.Get(ignoreCase), cancellationToken))
                    {
                        if (first) run.Report.Line(run.Report.Palette.Bold($"snapshot {snapshot.ShortId} of {Phrases.Instant(snapshot.Time)}, {snapshot.Hostname}, consistency {snapshot.Facts.Consistency.ToName()}"));
                        (first, matched) = (false, true);
                        NodeText.Show(run, found, run.Get(details), snapshot);
                    }

                    if (!first) run.Report.Line();
                }

                if (incomplete is not null) throw incomplete;
                if (!matched)
                    run.Report.Warn("No files match. To find a part of a name in any case, use -i '*PART*'.");
            });
    }
}
