using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Files;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster backup FILE</c></summary>
internal static class BackupCommand
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static Verb Create()
    {
        var file = new Argument<string>("FILE") { Description = "The file to write." };
        var force = new Option<bool>("--force") { Description = "Overwrite the file if it exists." };
        return new Verb("backup", "Back up the cluster configuration to a file. Cluster nodes also write a daily backup to STATE/backups.",
            "holdfast cluster backup office.backup", "holdfast cluster backup /mnt/safe/office.backup --force") { file, force }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var path = run.Get(file);
                if (Directory.Exists(path)) throw new HoldfastException(ErrorKind.Invalid, "file.is-folder", $"'{path}' is a directory.", "Give the path of a file.");
                if (File.Exists(path) && !run.Get(force)) throw new HoldfastException(ErrorKind.Conflict, "file.exists", $"The file '{path}' already exists.", "Choose another name, or overwrite it with --force.");
                if (run.IsDryRun)
                {
                    var cluster = await run.Agent.CallAsync(ClusterApi.Get, cancellationToken);
                    DryRun.Show(run, FilePreviews.Write(path, $"the configuration of cluster {cluster.Name}"));
                    return;
                }

                var backup = await run.Agent.DownloadAsync(ClusterApi.Backup, cancellationToken);
                Write(path, backup);
                run.Report.Done(new($"Saved the cluster configuration to {path}. Its secrets are encrypted: keep a copy of a node's trust/cluster.key in a separate place."));
            });
    }

    private static void Write(string path, byte[] backup)
    {
        var partial = path + ".new";
        try
        {
            using (var stream = new FileStream(partial, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = OwnerOnly }))
            {
                stream.Write(backup);
                stream.Flush(flushToDisk: true);
            }

            File.Move(partial, path, overwrite: true);
            DurableFolder.Sync(Path.GetDirectoryName(Path.GetFullPath(path))!, ifSupported: true);
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or IOException)
        {
            if (File.Exists(partial)) File.Delete(partial);
            throw new HoldfastException(ErrorKind.Invalid, "file.not-written", $"'{path}' cannot be written: {refused.Message}", "Choose another directory.", refused);
        }
    }
}
