using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Vault.Browsing;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast stats</c></summary>
internal static class StatsCommand
{
    public static Verb Create()
    {
        var (access, filter, names) = (new VaultAccess(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.Several());
        return filter.AddTo(access.AddTo(new Verb("stats", "Show the restore size and stored size of snapshots.", "holdfast stats --vault /srv/vault", "holdfast stats latest --vault /srv/vault") { names }))
            .Does(async (run, cancellationToken) =>
            {
                await using var opened = await access.OpenAsync(run, cancellationToken);
                var vault = await opened.LockedAsync(cancellationToken);
                var (all, incomplete) = await LockedVault.ListAsync(run, vault, run.Get(names), cancellationToken);
                var chosen = await filter.ChooseAsync(run, all, run.Get(names), cancellationToken);
                var statistics = await VaultStatistics.CountAsync(vault, chosen, cancellationToken);
                run.Report.Result(statistics, BrowsingJson.Default.VaultStatistics, counted =>
                {
                    run.Report.Line($"snapshots:     {counted.Snapshots}");
                    run.Report.Line($"restored size: {SizeText.Format(counted.RestoreBytes)} in {Plural.Of(counted.RestoreFiles, "file or directory", "files and directories")}");
                    run.Report.Line($"in the vault:  {SizeText.Format(counted.RawBytes)} in {Plural.Of(counted.Blobs, "blob")}");
                    run.Report.Line(string.Create(CultureInfo.InvariantCulture, $"compression:   saves {counted.CompressionSaving:P0} of {SizeText.Format(counted.UncompressedBytes)}"));
                });
                if (incomplete is not null) throw incomplete;
            });
    }
}
