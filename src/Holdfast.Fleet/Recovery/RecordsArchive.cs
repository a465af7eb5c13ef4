using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Fleet.Recovery;

/// <summary>
/// The data directory without its vaults and logs, as one ZIP file in a snapshot whose host is the fleet's ID. The
/// master key and the CA's key stay encrypted.
/// </summary>
internal sealed partial class RecordsArchive(Snapshot snapshot, Dictionary<string, byte[]> entries)
{
    /// <summary>The off-site vault beside those of the machines. No machine can have this name.</summary>
    public const string VaultName = "_server";

    private const string FileName = "records-v1.zip";
    private const string UrlEntry = "url";
    private const int BlobBytes = 4 << 20;

    /// <summary>Gets the files by their path in the data directory.</summary>
    public Dictionary<string, byte[]> Files { get; } = entries.Where(entry => IsRecord(entry.Key)).ToDictionary();

    public FleetBackup Summary =>
        new(
            snapshot.Hostname,
            snapshot.Time,
            Encoding.UTF8.GetString(entries[UrlEntry]),
            [.. Files.Keys.SelectMany(path => path.Split('/').Skip(1).Take(1)).Distinct().Order(StringComparer.Ordinal)]
        );

    /// <summary>Stores the data, and returns the snapshot that the caller saves.</summary>
    public static async Task<Snapshot> WriteAsync(FleetServices fleet, VaultRepository vault, CancellationToken stop)
    {
        var (time, content) = (fleet.Options.Time.GetUtcNow(), Pack(fleet));
        List<BlobId> blobs = [];
        foreach (var part in content.Chunk(BlobBytes))
            blobs.Add((await vault.SaveAsync(BlobKind.Data, part, stop)).Id);
        var file = new Node
        {
            Name = FileName,
            Type = NodeType.File,
            Mode = 0b110_000_000,
            Size = (ulong)content.Length,
            Content = [.. blobs],
        };
        var tree = await new Tree([file]).SaveAsync(vault, stop);
        await vault.FlushAsync(stop);
        return new()
        {
            Time = time,
            Tree = tree.Id,
            Hostname = fleet.Secret.Id,
            Paths = [$"/{FileName}"],
        };
    }

    /// <returns>Null if the snapshot is damaged.</returns>
    public static async Task<RecordsArchive?> TryReadAsync(VaultRepository vault, Snapshot from, CancellationToken stop)
    {
        if (!from.Paths.Contains($"/{FileName}"))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.record-too-new",
                $"Snapshot {from.ShortId} in {vault.Backend.Location} was written by a newer release of Holdfast.",
                "Upgrade this node."
            );
        }

        using var content = new MemoryStream();
        try
        {
            var file = await TreePath.FindAsync(vault, from.Tree, FileName, stop);
            await TreeDump.WriteFileAsync(vault, file!, content, stop);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return null;
        }

        return new(from, Unpack(content));
    }

    // A multi-use token may have been revoked or used up since.
    private static bool IsRecord(string path) =>
        path is not (RecoveryState.FileName or "tokens.json") && RecordPath().IsMatch(path);

    private static byte[] Pack(FleetServices fleet)
    {
        using var content = new MemoryStream();
        using (var zip = new ZipArchive(content, ZipArchiveMode.Create))
        {
            Add(UrlEntry, Encoding.UTF8.GetBytes(fleet.Url));
            AddRecords(fleet.Options.DataDirectory);
            foreach (var machine in fleet.Machines.All)
            {
                lock (machine.Sync)
                {
                    if (Directory.Exists(machine.Directory))
                        AddRecords(machine.Directory);
                }
            }

            void AddRecords(string directory)
            {
                foreach (var file in Directory.GetFiles(directory))
                {
                    if (Path.GetRelativePath(fleet.Options.DataDirectory, file) is var path && IsRecord(path))
                        Add(path, File.ReadAllBytes(file));
                }
            }

            void Add(string name, byte[] bytes)
            {
                using var entry = zip.CreateEntry(name).Open();
                entry.Write(bytes);
            }
        }

        return content.ToArray();
    }

    private static Dictionary<string, byte[]> Unpack(Stream content)
    {
        using var zip = new ZipArchive(content);
        Dictionary<string, byte[]> files = [];
        foreach (var entry in zip.Entries)
        {
            using var stream = entry.Open();
            stream.ReadExactly(files[entry.FullName] = new byte[entry.Length]);
        }

        return files;
    }

    [GeneratedRegex(@"^([a-z-]+\.json|machines/[a-z0-9-]+/(id|machine\.json|arrivals\.json))\z")]
    private static partial Regex RecordPath();
}
