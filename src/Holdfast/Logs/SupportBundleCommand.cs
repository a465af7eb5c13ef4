using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Fleet;
using Holdfast.Contracts;
using Holdfast.Contracts.Logs;

namespace Holdfast.Cli.Logs;

/// <summary><c>holdfast support-bundle</c></summary>
internal static class SupportBundleCommand
{
    public static Verb Create()
    {
        var file = Arguments.Text("--out", "The file to create. The default is holdfast-support-TIME.tar.gz.", "FILE");
        return new Verb(
            "support-bundle",
            "Save status, events, configuration and logs in one file. It covers all nodes, and secrets are masked.",
            "holdfast support-bundle",
            "holdfast support-bundle --out /tmp/outage.tar.gz"
        )
        {
            file,
        }.Does((run, cancellationToken) => RunAsync(run, run.Get(file), cancellationToken));
    }

    private static async Task RunAsync(Invocation run, string? path, CancellationToken cancellationToken)
    {
        var now = run.Surroundings.Time.GetUtcNow();
        path ??= string.Create(CultureInfo.InvariantCulture, $"holdfast-support-{now:yyyyMMdd'T'HHmmss}Z.tar.gz");
        await NewFile.WriteAsync(path, file => run.Agent.DownloadAsync(LogApi.SupportBundle, file, cancellationToken));
        var manifest = ReadManifest(path);
        run.Report.Result(new SavedSupportBundle(path, manifest), _ =>
        {
            run.Report.WarnAll(manifest.Missing);
            run.Report.Info($"Saved {manifest.Files.Count} files to {path}.");
            run.Report.Info(
                "Known secrets are masked. Review it before you share it: it has names, addresses and program output."
            );
        });
    }

    private static SupportManifest ReadManifest(string path)
    {
        using var archive = new TarReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        while (archive.GetNextEntry() is { } entry)
        {
            if (entry.Name == SupportManifest.Directory + SupportManifest.FileName)
                return JsonSerializer.Deserialize(entry.DataStream!, ContractJson.Of<SupportManifest>())!;
        }

        throw new HoldfastException(
            ErrorKind.Unavailable,
            "support-bundle.incomplete",
            $"'{path}' is incomplete: it has no manifest.",
            "Create another one."
        );
    }
}
