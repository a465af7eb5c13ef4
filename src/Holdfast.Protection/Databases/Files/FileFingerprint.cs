using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>A digest of the names, sizes and times of some files. It shows a writer in any namespace or on any node.</summary>
/// <param name="LastChange">When the newest of them changed, in Unix seconds.</param>
internal sealed record FileFingerprint(string Digest, long LastChange)
{
    /// <param name="paths">Files, and directories with all that is below them. They need not exist.</param>
    public static FileFingerprint Of(IEnumerable<string> paths)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var lastChange = 0L;
        var pending = new Stack<LinuxPath>(paths.Select(LinuxPath.Of));
        while (pending.TryPop(out var path))
        {
            hash.AppendData(path.Terminated);
            try
            {
                var stat = FileStat.Of(path);
                hash.AppendData(
                    ByteText.Encode(string.Create(CultureInfo.InvariantCulture, $"{FileVersion.Of(stat)}"))
                );
                lastChange = Math.Max(lastChange, stat.Changed.Seconds);
                foreach (var name in stat.Type == NodeType.Directory ? DirectoryListing.Read(path) : [])
                    pending.Push(path.Child(name));
            }
            catch (LinuxError error)
            {
                hash.AppendData(BitConverter.GetBytes(error.Number));
            }
        }

        return new(Convert.ToHexString(hash.GetHashAndReset()), lastChange);
    }

    /// <summary>Waits, if necessary, until a further write is certain to change a file's time.</summary>
    public Task SettleAsync(TimeProvider time, CancellationToken cancellationToken) =>
        LastChange < time.GetUtcNow().ToUnixTimeSeconds() - QuietTimes.GrainSeconds
            ? Task.CompletedTask
            : Task.Delay(TimeSpan.FromSeconds(QuietTimes.GrainSeconds), time, cancellationToken);
}
