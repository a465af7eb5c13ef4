using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DisasterRecovery;
using Holdfast.Cli.Output;
using Holdfast.Cluster;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster restore FILE</c></summary>
internal static class RestoreCommand
{
    private const long LargestBytes = 64 << 20;

    public static Verb Create()
    {
        var file = new Argument<string?>("FILE")
        {
            Description = "A configuration backup or a manifest.json. Omit it to use the newest manifest in --vault.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var vault = new RecoverOptions();
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show what would change." };
        var key = Arguments.Text("--cluster-key", "The trust/cluster.key file of the original cluster, when restoring into a different one.", "FILE");
        var without = new Option<bool>("--without-secrets") { Description = "Do not restore secrets." };
        var yes = Confirmation.Option();
        var verb = new Verb("restore",
            "Restore the configuration from a backup or a manifest, into the same cluster or a newly created one.",
            "holdfast cluster restore office.backup --dry-run", "holdfast cluster restore office.backup --yes", "holdfast cluster restore office.backup --cluster-key old/cluster.key --yes")
        {
            file, dryRun, key, without, yes,
        };
        return vault.AddTo(verb).Destructive().Does(async (run, cancellationToken) =>
        {
            if (run.Get(key) is not null && run.Get(without)) throw new UsageException("key-and-without", "--cluster-key and --without-secrets cannot be used together.", "Give one of them.");
            var (backup, ownKey) = await ReadSourceAsync(run, run.Get(file), vault, cancellationToken);
            var request = new RestoreRequest(backup, DryRun: true, KeyOf(run.Get(key)) ?? ownKey, run.Get(without));
            if (!run.Get(dryRun))
            {
                var planned = await run.Agent.CallAsync(ClusterApi.Restore, request, cancellationToken);
                Confirmation.Ask(run, yes, $"Restore the configuration of cluster {planned.Cluster} from {Phrases.Instant(planned.TakenAt)}? {Count(planned.Changes.Count)} will change.");
            }

            var restored = await run.Agent.CallAsync(ClusterApi.Restore, request with { DryRun = run.Get(dryRun) }, cancellationToken);
            run.Report.Result(restored, r => Draw(r, run.Get(dryRun), run.Report));
        });
    }

    private static async Task<(byte[] Backup, byte[]? ClusterKey)> ReadSourceAsync(
        Invocation run, string? file, RecoverOptions vault, CancellationToken cancellationToken)
    {
        // A vault from the environment is not enough: a forgotten FILE must not restore something else.
        if (vault.IsVaultTyped(run) == file is not null)
        {
            var code = file is null ? "option-missing" : "option-conflict";
            throw new UsageException(code, "The restore needs either FILE or --vault.", "Give one of them.");
        }

        ClusterManifest manifest = null!;
        if (file is null) await vault.UseAsync(run, OpenNewestAsync, cancellationToken);
        else if (Read(file) is var content && !ManifestStore.IsManifest(content)) return (content, null);
        else manifest = ManifestStore.Parse(content, file).Open(vault.Keys(run));
        return (manifest.Configuration, manifest.Keys.ClusterKey);

        async Task OpenNewestAsync(DisasterRecoveryContext context)
        {
            manifest = (await context.RequireManifestAsync(cancellationToken)).Open(context.RecoveryKeys);
            foreach (var warning in context.Manifests.Warnings) context.Warn(warning);
        }
    }

    private static void Draw(RestoreResponse restored, bool dryRun, Report report)
    {
        foreach (var change in restored.Changes) report.Line($"  {change.Action,-6} {change.Key}");
        var of = $"the backup of {Phrases.Instant(restored.TakenAt)}, taken by {restored.TakenBy}";
        report.Line(restored.Changes.Count == 0 ? $"The configuration already matches {of}." : dryRun ? $"{Count(restored.Changes.Count)} would change to match {of}." : $"{Count(restored.Changes.Count)} changed; the configuration now matches {of}.");
        report.Line("The settings of the voters and of each node, such as vote=never, are not restored.");
        report.Line("Replicated disks that this cluster already has keep their present devices and settings.");
        foreach (var problem in restored.Problems ?? [])
            report.Warn($"{problem.Role}/{problem.Resource}: {problem.Key} {problem.Message}");
        foreach (var server in restored.OpenServers ?? [])
            report.Warn($"{server} It is restored as it was.");
        if (restored.StoppedRoles is [_, ..] roles)
            report.Warn($"No data is restored, so these roles are restored as stopped: {string.Join(", ", roles)}. "
                + "Start those whose data has survived, or restore it with 'holdfast recover cluster'.");
        if (restored is { Another: false, PausedJobs: [_, ..] syncs })
            report.Warn($"These syncs change, so they are restored as paused: {string.Join(", ", syncs)}. "
                + "Check each with 'holdfast sync test' and 'holdfast sync preview', then run 'holdfast sync resume'.");
        else if (restored.PausedJobs is [_, ..] jobs)
            report.Warn($"These jobs and syncs are restored as paused: {string.Join(", ", jobs)}. "
                + "When the data is back, run 'holdfast recover cluster --complete' or 'holdfast job resume'.");
        if (restored.Another && !dryRun) report.Line("Nodes are not restored: join each with 'holdfast node join'.");
    }

    private static string Count(int records) => records == 1 ? "1 record" : $"{records} records";

    internal static byte[]? KeyOf(string? path)
    {
        if (path is null) return null;
        try
        {
            return Convert.FromBase64String(System.Text.Encoding.ASCII.GetString(Read(path)).Trim());
        }
        catch (FormatException)
        {
            throw new HoldfastException(ErrorKind.Invalid, "restore.wrong-key", $"'{path}' does not contain a cluster key.", "Use trust/cluster.key from a node's state directory.");
        }
    }

    internal static byte[] Read(string path)
    {
        try
        {
            if (Directory.Exists(path)) throw new HoldfastException(ErrorKind.Invalid, "file.is-folder", $"'{path}' is a directory.", "Give the path of a file.");
            var file = new FileInfo(path);
            if (file.Exists && file.Length > LargestBytes) throw new HoldfastException(ErrorKind.Invalid, "file.too-large", $"'{path}' is larger than {LargestBytes >> 20} MiB.", "Check that it is a cluster configuration backup.");
            return File.ReadAllBytes(path);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new HoldfastException(ErrorKind.NotFound, "file.not-found", $"There is no file '{path}'.");
        }
        catch (UnauthorizedAccessException refused)
        {
            throw new HoldfastException(ErrorKind.Forbidden, "file.forbidden", $"Cannot read '{path}': permission denied.", null, refused);
        }
    }
}
