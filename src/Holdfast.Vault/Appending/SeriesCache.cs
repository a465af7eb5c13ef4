using System.Text;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Appending;

/// <summary>Keeps the summary of a series in the account's cache, sealed with the vault's key.</summary>
/// <remarks>A file that is missing, torn or cannot be written costs a listing, and is never an error.</remarks>
public sealed class SeriesCache(VaultRepository vault, string series)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string _name = BlobId
        .Of(Encoding.UTF8.GetBytes($"{vault.Config.Id}\n{vault.Backend.Location}\n{series}"))
        .ToString();

    public bool IsEnabled => vault.CacheDirectory is not null;

    public SeriesSummary? Read()
    {
        byte[]? content = null;
        TryWithFile(path => content = File.Exists(path) ? vault.Unseal(File.ReadAllBytes(path)) : null);
        if (content is null)
            return null;

        using var reader = new BinaryReader(new MemoryStream(content));
        if (!reader.ReadBytes(_name.Length).SequenceEqual(Encoding.ASCII.GetBytes(_name)))
            return null;
        var (writer, listedAt) = (reader.ReadString(), new DateTimeOffset(reader.ReadInt64(), TimeSpan.Zero));
        List<Snapshot> snapshots = [];
        while (reader.BaseStream.Position < content.Length)
            snapshots.Add(SnapshotJson.Read(reader.ReadString(), reader.ReadBytes(reader.ReadInt32())));
        return new(writer, listedAt, snapshots);
    }

    public void Write(SeriesSummary summary)
    {
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content);
        writer.Write(Encoding.ASCII.GetBytes(_name));
        writer.Write(summary.Writer);
        writer.Write(summary.ListedAt.UtcTicks);
        foreach (var snapshot in summary.Snapshots)
        {
            var json = SnapshotJson.Write(snapshot);
            writer.Write(snapshot.Id);
            writer.Write(json.Length);
            writer.Write(json);
        }

        TryWithFile(path =>
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!, OwnerOnly);
            File.Delete(path);
            using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write);
            file.Write(vault.Seal(content.ToArray()));
        });
    }

    public void Remove() => TryWithFile(File.Delete);

    private void TryWithFile(Action<string> action)
    {
        try
        {
            if (IsEnabled)
                action(Path.Join(vault.CacheDirectory, "series-v1", _name));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // An outdated file that stays is harmless, because its number is no longer the last.
        }
    }
}
